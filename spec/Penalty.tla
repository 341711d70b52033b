------------------------------- MODULE Penalty -------------------------------
(* Which nodes may lead groups, under faults that come and go (R27). A node that fails  *)
(* again and again would stall its groups each time that they have returned to it. A    *)
(* node that has failed once, or was restarted on purpose, should lead again at once.   *)
(* Each failure detector therefore keeps one penalty for each node. The rules:          *)
(*  - A node has a lapse in each timeout in which it is unfit while a majority is fit.  *)
(*  - It also has one when it loses its last route while a majority keeps theirs,       *)
(*    unless it has announced a shutdown.                                               *)
(*  - A lapse adds Memory to the penalty, up to three times that. Each timeout takes    *)
(*    one away. A node is unstable while its penalty exceeds Memory.                    *)
(*  - A node that is down, shuts down or has a hung disk is no candidate. Nodes that    *)
(*    are unstable or short of space are none either, if the others are a quorum.       *)
(*                                                                                      *)
(* Abstractions:                                                                        *)
(*  - This is the detector of node 0, which has no fault. All nodes vote, and a fault   *)
(*    concerns a whole node. Module Fitness has faulty links, learners, and how the     *)
(*    nodes come to agree.                                                              *)
(*  - A step is one timeout, at whose start at most one node changes its condition.     *)
(*    Two lapses of a node within one timeout count as one.                             *)
EXTENDS Naturals, FiniteSets

CONSTANTS N,      \* Nodes are 0..N-1.
          Memory, \* For how many timeouts a lapse counts.
          Bugs    \* Deliberate defects.
BugNames ==
    { "one_lapse_deposes",  \* R27: a single lapse makes a node unstable
      "shutdown_lapses",    \* R27: an announced shutdown counts as a lapse
      "lapses_in_overload", \* R27: a node lapses although no majority is fit
      "route_loss_ignored", \* R27: a node that goes down has no lapse
      "penalty_too_high",   \* R27: the penalty holds a fourth lapse
      "avoids_too_many" }   \* R27: nodes are avoided although the others are no quorum
ASSUME N \in 3..5 /\ Memory \in Nat \ {0, 1} /\ Bugs \subseteq BugNames

VARIABLES
  condition, \* condition[a] is "sound", "slow", "hung", "short", "leaving" or "down".
  penalty,   \* penalty[a] is in timeouts.
  \* The history of node 1, which only the invariants read:
  lapses,    \* How many lapses it has had, up to two.
  age,       \* The timeouts since the last one, up to 2 * Memory.
  repeated   \* It has just had a lapse, less than Memory timeouts after another.
vars == <<condition, penalty, lapses, age, repeated>>

Bug(b) == b \in Bugs
Nodes == 0..N-1
IsQuorum(nodes) == 2 * Cardinality(nodes) > N
Min(a, b) == IF a < b THEN a ELSE b

\* In the following definitions, c has the condition of each node.
In(c, conditions) == { a \in Nodes : c[a] \in conditions }
Up(c) == Nodes \ In(c, {"down"})
Slow(c) == In(c, {"slow", "hung"})
Unfit(c) == IF IsQuorum(Up(c) \ Slow(c)) THEN Slow(c) ELSE {}
\* The nodes that lose their last route if c follows the present conditions.
Lost(c) == IF IsQuorum(Up(c)) THEN Up(condition) \ Up(c) ELSE {}
Failed(c) == Lost(c) \ In(condition, {"leaving"})
Lapsing(c) ==
    (IF Bug("lapses_in_overload") THEN Slow(c) ELSE Unfit(c))
    \cup (IF Bug("route_loss_ignored") THEN {}
          ELSE IF Bug("shutdown_lapses") THEN Lost(c) ELSE Failed(c))

Init ==
    /\ condition = [a \in Nodes |-> "sound"] /\ penalty = [a \in Nodes |-> 0]
    /\ lapses = 0 /\ age = 2 * Memory /\ repeated = FALSE

\* One timeout passes, in which node n has a new condition or keeps its old one.
Pass(n, new) ==
    LET c == [condition EXCEPT ![n] = new]
        limit == (IF Bug("penalty_too_high") THEN 4 ELSE 3) * Memory
        Drained(a) == IF penalty[a] > 0 THEN penalty[a] - 1 ELSE 0
        lapsed == 1 \in Unfit(c) \cup Failed(c)
    IN /\ condition' = c
       /\ penalty' = [a \in Nodes |->
                        IF a \in Lapsing(c) THEN Min(Drained(a) + Memory, limit) ELSE Drained(a)]
       /\ lapses' = IF lapsed THEN Min(lapses + 1, 2) ELSE lapses
       /\ age' = IF lapsed THEN 0 ELSE Min(age + 1, 2 * Memory)
       /\ repeated' = (lapsed /\ age + 1 < Memory)

\* Work(a): node a has no fault for one timeout.
\* Go: internal/models/penalty Step; internal/runtime/detector Detector.updatePenalties.
Work(a) == Pass(a, "sound")
\* Delay(a): the disk of node a is slow for one timeout.
Delay(a) == Pass(a, "slow")
\* Hang(a): the disk of node a does not answer for one timeout.
Hang(a) == Pass(a, "hung")
\* Fill(a): node a is short of disk space for one timeout.
Fill(a) == Pass(a, "short")
\* Leave(a): node a announces a shutdown for one timeout.
Leave(a) == Pass(a, "leaving")
\* Fail(a): node a has no route for one timeout.
Fail(a) == Pass(a, "down")

Next == \E a \in 1..N-1 : Work(a) \/ Delay(a) \/ Hang(a) \/ Fill(a) \/ Leave(a) \/ Fail(a)
Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
Unstable == { a \in Nodes : penalty[a] > IF Bug("one_lapse_deposes") THEN 0 ELSE Memory }
Short == In(condition, {"short"})
Able == In(condition, {"sound", "slow", "short"})
CanAvoid(nodes) == nodes \cap Able # {} /\ (IsQuorum(Able \ nodes) \/ Bug("avoids_too_many"))
\* A node that is short of space refuses all new data, so it is worse than an unstable one.
\* After trouble everywhere all nodes can be unstable, and only the unfit ones are avoided.
Candidates ==
    LET failing == Unstable \cap Unfit(condition)
    IN Able \ IF CanAvoid(Short \cup Unstable) THEN Short \cup Unstable
              ELSE IF CanAvoid(Short) THEN Short
              ELSE IF CanAvoid(Unstable) THEN Unstable
              ELSE IF CanAvoid(failing) THEN failing ELSE {}

\* OneLapseIsForgiven, R27: one failure, any number of shutdowns and overload depose no node.
\* Mutants one_lapse_deposes, shutdown_lapses and lapses_in_overload break it.
OneLapseIsForgiven == lapses <= 1 => 1 \notin Unstable

\* RepeatedLapsesDepose, R27: beside a good quorum, a node that keeps failing cannot return
\* to lead. Mutant route_loss_ignored breaks it.
RepeatedLapsesDepose ==
    repeated => /\ 1 \in Unstable
                /\ IsQuorum(Able \ (Short \cup Unstable)) => 1 \notin Candidates

\* RepairedNodeLeads, R27: whatever its past, a repaired node leads again after 2 * Memory.
\* Mutant penalty_too_high breaks it.
RepairedNodeLeads == age = 2 * Memory /\ condition[1] = "sound" => 1 \in Candidates

\* QuorumRemains, R27: penalties never leave too few candidates for a view change.
\* Mutant avoids_too_many breaks it.
QuorumRemains == IsQuorum(Able) => IsQuorum(Candidates)
=============================================================================
