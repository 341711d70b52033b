---------------------------- MODULE MemberRequests ----------------------------
(* An operator's request to add or remove a machine (R34). A reply can be lost, so the   *)
(* operator's command repeats its request while a second operator goes on. A number that *)
(* a removal has freed is given to the next machine. The rules:                          *)
(*  - A request names the version of the list that its sender saw, and changes only that *)
(*    version.                                                                           *)
(*  - A node answers "outdated" only if it remembers the successor of that version, and  *)
(*    the successor lacks the change. If it does not remember, it refuses.               *)
(*  - Only after that answer does the sender name a later version, and only if the       *)
(*    number that it names is still that of the same machine.                            *)
(*                                                                                       *)
(* Abstractions:                                                                         *)
(*  - A change takes one step, and the founder never leaves. A machine is added with the *)
(*    lowest free number. A replacement and a move are decided in the same way.          *)
(*  - Each operator runs one command after another. A request that has been sent may     *)
(*    arrive at any time while its command runs, and any number of times.                *)
EXTENDS Naturals, FiniteSets

CONSTANTS OperatorCount, MachineCount, MaxVersion,
          Bugs  \* Deliberate defects.
BugNames ==
    { "request_names_no_version",  \* R34: a node applies a request to any version
      "forgotten_is_outdated",     \* R34: a node that lacks the successor answers "outdated"
      "rebase_keeps_number" }      \* R34: the sender goes on although its machine has left
ASSUME {OperatorCount, MachineCount, MaxVersion} \subseteq Nat /\ Bugs \subseteq BugNames

VARIABLES
  lists,    \* Of each version and number: the machine, and the version that added it.
  version,  \* The last committed version.
  command   \* Of each operator: the command that runs.
vars == <<lists, version, command>>

Bug(b) == b \in Bugs
Operators == 1..OperatorCount
Machines == 1..MachineCount
Numbers == 1..MachineCount
Free == [machine |-> 0, since |-> 0]
Present == lists[version]
Has(list, m) == \E n \in Numbers : list[n].machine = m

\* A command adds its machine if number is 0. Otherwise it removes that number, which the
\* machine has had since a version. The ghosts effects and hit record what it has changed.
Idle == [machine |-> 0, number |-> 0, since |-> 0, seen |-> 0, outdated |-> FALSE,
         effects |-> 0, hit |-> 0]

Init ==
    /\ lists = [v \in 0..MaxVersion |-> [n \in Numbers |-> Free]] /\ version = 0
    /\ command = [o \in Operators |-> Idle]

\* Read: an operator reads the list, and asks to remove machine m if it is a member, or else to
\* add it.
\* Go: internal/models/memberrequests read; internal/members Request.Begin.
Read(o, m) ==
    LET n == IF Has(Present, m) THEN CHOOSE k \in Numbers : Present[k].machine = m ELSE 0
    IN /\ command[o] = Idle /\ UNCHANGED <<lists, version>>
       /\ command' = [command EXCEPT ![o] =
              [Idle EXCEPT !.machine = m, !.number = n, !.seen = version,
                           !.since = IF n = 0 THEN 0 ELSE Present[n].since]]

HasBegun(c, list) ==
    IF c.number = 0 THEN Has(list, c.machine) ELSE list[c.number].since # c.since
WouldChange(c) == IF c.number = 0 THEN ~Has(Present, c.machine) ELSE Present[c.number] # Free

Apply(o) ==
    LET c == command[o]
        lowest == CHOOSE n \in Numbers : Present[n] = Free /\ \A k \in 1..(n - 1) : Present[k] # Free
        next == IF c.number = 0
                THEN [Present EXCEPT ![lowest] = [machine |-> c.machine, since |-> version + 1]]
                ELSE [Present EXCEPT ![c.number] = Free]
    IN /\ version < MaxVersion /\ version' = version + 1
       /\ lists' = [lists EXCEPT ![version + 1] = next]
       /\ command' = [command EXCEPT ![o].effects = @ + 1,
              ![o].hit = IF c.number = 0 THEN c.machine ELSE Present[c.number].machine]

\* Receive: a request arrives at a node that remembers the successor of the seen version (r = 1) or
\* does not (r = 0). Any other answer than "outdated" ends the command, or is lost.
\* Go: internal/models/memberrequests receive; internal/members Request.Decide.
Receive(o, r) ==
    LET c == command[o]
    IN /\ c # Idle
       /\ IF c.seen = version \/ Bug("request_names_no_version") THEN WouldChange(c) /\ Apply(o)
          ELSE /\ ~HasBegun(c, Present) /\ ~c.outdated
               /\ IF r = 1 THEN ~HasBegun(c, lists[c.seen + 1]) ELSE Bug("forgotten_is_outdated")
               /\ command' = [command EXCEPT ![o].outdated = TRUE]
               /\ UNCHANGED <<lists, version>>

\* Rebase: the sender gets the answer "outdated" with a later list, and names that version.
\* Go: internal/models/memberrequests Step; internal/members Request.Begin.
Rebase(o) ==
    LET c == command[o]
    IN /\ c.outdated /\ UNCHANGED <<lists, version>>
       /\ c.number = 0 \/ ~HasBegun(c, Present) \/ Bug("rebase_keeps_number")
       /\ command' = [command EXCEPT ![o].seen = version, ![o].outdated = FALSE]

\* End: the command gets another answer, or gives up.
\* Go: internal/models/memberrequests Step.
End(o) ==
    /\ command[o] # Idle /\ command' = [command EXCEPT ![o] = Idle]
    /\ UNCHANGED <<lists, version>>

Next ==
    \/ \E o \in Operators, m \in Machines : Read(o, m)
    \/ \E o \in Operators, r \in 0..1 : Receive(o, r)
    \/ \E o \in Operators : Rebase(o)
    \/ \E o \in Operators : End(o)
Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* OnlyTheNamedMachine, R34: a command changes no other machine than the one that it names.
\* Mutants request_names_no_version and rebase_keeps_number break it.
OnlyTheNamedMachine == \A o \in Operators : command[o].hit \in {0, command[o].machine}

\* AtMostOnce, R34: a command takes effect once, also if its change is taken back.
\* Mutants request_names_no_version and forgotten_is_outdated break it.
AtMostOnce == \A o \in Operators : command[o].effects <= 1
=============================================================================
