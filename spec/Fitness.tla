------------------------------- MODULE Fitness -------------------------------
(* Which nodes may lead groups, under faults that never heal (R27). Module Failover     *)
(* replaces a primary that cannot commit at all. A primary that commits slowly would    *)
(* keep its view, so each node's failure detector also judges whether the others are    *)
(* fit. A replica asks for a view change if its primary is no candidate, and the view   *)
(* ends once a quorum has asked.                                                        *)
(*                                                                                      *)
(*  - A node is fit if its disk is prompt, it has prompt routes to a majority of the    *)
(*    voters, and it is not at the far end of a chain of links.                         *)
(*  - While a majority is fit, a node blames the others.                                *)
(*  - Blamed nodes are no candidates, unless too few would be left.                     *)
(*                                                                                      *)
(* Abstractions:                                                                        *)
(*  - There is no time. The faults last, so the penalty of an unfit node grows until    *)
(*    that node is blamed, and never drains.                                            *)
(*  - A link is the same in both directions, and heartbeats are up to date.             *)
(*  - No disk hangs or is full, and no node shuts down.                                 *)
EXTENDS Naturals, FiniteSets

CONSTANTS N,        \* Nodes are 0..N-1.
          Learners, \* How many of them, from the highest on, do not vote.
          Delays,   \* BOOLEAN: a link may also be late.
          Disks,    \* BOOLEAN: a disk may be slow.
          Bugs      \* Deliberate defects.
BugNames ==
    { "learners_count",      \* R27: a majority is one of all nodes
      "delay_ignored",       \* R27: a late route counts as prompt
      "no_hub",              \* R27: both ends of a chain of links may lead
      "blames_in_overload" } \* R27: nodes are blamed although no majority is fit
ASSUME /\ N \in 3..5 /\ Learners \in 0..N-1 /\ {Delays, Disks} \subseteq BOOLEAN
       /\ Bugs \subseteq BugNames

VARIABLES
  linked,  \* linked[a] has the nodes to which a has a link.
  late,    \* late[a] has those of them whose link is late.
  slow,    \* The nodes whose disks are slow.
  blames   \* blames[o] has the nodes whose penalty is too high at o.
vars == <<linked, late, slow, blames>>

Bug(b) == b \in Bugs
Nodes == 0..N-1
Voters == 0..N-1-Learners
IsQuorum(nodes) == 2 * Cardinality(nodes \cap Voters) > Cardinality(Voters)
IsMajority(nodes) == IF Bug("learners_count") THEN 2 * Cardinality(nodes) > N ELSE IsQuorum(nodes)

Pairs == { pair \in SUBSET Nodes : Cardinality(pair) = 2 }
Over(links) == [a \in Nodes |-> { b \in Nodes : {a, b} \in links }]
Init ==
    /\ \E links \in SUBSET Pairs : \E delayed \in IF Delays THEN SUBSET links ELSE {{}} :
           linked = Over(links) /\ late = Over(delayed)
    /\ slow \in IF Disks THEN SUBSET Nodes ELSE {{}}
    /\ blames = [o \in Nodes |-> {}]

-----------------------------------------------------------------------------
Near(a) == linked[a] \cup {a}
\* The nodes that o reaches, directly or through one relay.
Up(o) == UNION { Near(a) : a \in Near(o) }
\* A relay with two prompt links replaces a link that is broken or late.
PromptLinks(a) == Near(a) \ late[a]
Prompt(a) == UNION { PromptLinks(h) : h \in PromptLinks(a) }

\* The remaining definitions are the judgement of an observer o, which has the heartbeats
\* of Up(o). The hub has links to the most voters with prompt disks, then routes to the
\* most voters, and is then the lowest.
Able(o) == Up(o) \ slow
Core(o, a) == Near(a) \ (Up(o) \cap slow)
Hub(o) ==
    LET Links(a) == Cardinality(Core(o, a) \cap Voters)
        Routes(a) == Cardinality(UNION { Near(b) : b \in Near(a) \cap Able(o) } \cap Voters)
        Rank(a) == (Links(a) * (N + 1) + Routes(a)) * (N + 1) + (N - a)
    IN CHOOSE h \in Able(o) : \A a \in Able(o) : Rank(a) <= Rank(h)
Remote(o) ==
    LET core == IF Able(o) = {} THEN {} ELSE Core(o, Hub(o))
    IN IF Bug("no_hub") \/ ~IsMajority(core) THEN {}
       ELSE { a \in Able(o) \ core : ~(Able(o) \cap Voters \subseteq Up(a)) }
Fit(o) ==
    { a \in Able(o) \ Remote(o) :
        IsMajority((IF Bug("delay_ignored") THEN Up(a) ELSE Prompt(a)) \cap (Up(o) \cup Near(a))) }
Unfit(o) ==
    LET fit == Fit(o) IN IF IsMajority(fit) \/ Bug("blames_in_overload") THEN Up(o) \ fit ELSE {}

AtFault(o) ==
    { a \in Nodes : LET blamers == { b \in Up(o) : a \in blames[b] }
                    IN a \in blamers \/ IsMajority(blamers) }
Unstable(o) == IF o \in AtFault(o) THEN AtFault(o) ELSE AtFault(o) \cup blames[o]
Candidates(o) ==
    LET able == Up(o) \cap Voters
        stable == able \ Unstable(o)
        notFailing == able \ (Unstable(o) \cap Unfit(o))
    IN IF IsQuorum(stable) THEN stable
       ELSE IF IsQuorum(notFailing) THEN notFailing ELSE able

\* Lapse(o): the nodes that o finds unfit have had enough lapses to be blamed.
\* Go: internal/models/fitness Step; internal/runtime/detector Detector.updatePenalties.
Lapse(o) ==
    /\ blames[o] # Unfit(o) /\ blames' = [blames EXCEPT ![o] = Unfit(o)]
    /\ UNCHANGED <<linked, late, slow>>

Next == \E o \in Nodes : Lapse(o)
Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* The voters whose views no quorum asks to end.
Leaders ==
    LET asked == [o \in Voters |-> LET c == Candidates(o) IN IF IsQuorum(c) THEN Voters \ c ELSE {}]
    IN { p \in Voters : ~IsQuorum({ o \in Voters : p \in asked[o] }) }
Settled == \A o \in Nodes : blames[o] = Unfit(o)
\* A healthy quorum has prompt disks, and prompt links between all its members.
HasHealthyQuorum ==
    \E q \in SUBSET (Voters \ slow) : IsQuorum(q) /\ \A a \in q : q \subseteq PromptLinks(a)

\* SomeVoterLeads, R27: the view changes that the detectors ask for come to an end.
\* No mutant: it guards the two invariants below, which hold trivially without a leader.
SomeVoterLeads == Leaders # {}

\* LeadersArePrompt, R27: beside a healthy quorum, each leader commits without delay.
\* Mutants learners_count and delay_ignored break it.
LeadersArePrompt ==
    Settled /\ HasHealthyQuorum => \A p \in Leaders : p \notin slow /\ IsQuorum(Prompt(p))

\* LeadersReachEachOther, R27: if some voter has links to a quorum and nothing is slow,
\* the primaries of all groups can exchange messages.
\* Mutant no_hub breaks it.
LeadersReachEachOther ==
    (/\ Settled /\ slow = {} /\ \A a \in Nodes : late[a] = {}
     /\ \E h \in Voters : IsQuorum(Near(h)))
    => \A p \in Leaders : Leaders \subseteq Up(p)

\* OverloadBlamesNoNode, R27: if most disks are slow, no node loses its groups for that.
\* Mutant blames_in_overload breaks it.
OverloadBlamesNoNode == IsQuorum(slow) => \A o \in Nodes : blames[o] = {}
=============================================================================
