------------------------------ MODULE Placement ------------------------------
(* When a primary hands its group over to the group's preferred node (R26, R27). After  *)
(* a failure the remaining nodes lead all groups, so each group later returns to its    *)
(* preferred node. The replica there is the successor. A move interrupts the group      *)
(* until the successor has executed its log, and the primary leaves its view without    *)
(* asking a quorum. The rules:                                                          *)
(*  - An acknowledgement reports how many committed ops its sender has not executed.    *)
(*  - The primary hands over only if the acknowledged op, less that backlog, is close   *)
(*    to its own head, or if the successor has executed every op.                       *)
(*  - It hands over only while it finds both nodes stable.                              *)
(*                                                                                      *)
(* Abstractions:                                                                        *)
(*  - There is one view. The other backups let the primary commit, and the module ends  *)
(*    with the move, which is a view change of module VSR.                              *)
(*  - An acknowledgement arrives at once. A late one reports an earlier state, as does  *)
(*    one after which no other is sent.                                                 *)
(*  - The failure detector changes its verdicts at any time; module Penalty has them.   *)
(*    A successor that may not lead for another reason counts as unstable.              *)
(*  - Module Idle shows how the primary learns that a successor has executed every op.  *)
(*  - The cluster is at feature level 3. Below it, nodes report no backlog.             *)
EXTENDS Naturals

CONSTANTS MaxOp,    \* Length of the log.
          Lag,      \* How far the successor's report may be below the primary's head.
          Pipeline, \* A prepare carries a commit number that is at most this far below its op.
          Bugs      \* Deliberate defects.
BugNames ==
    { "backlog_ignored",     \* R27: a successor that only stores each op counts as up to date
      "lag_ignored",         \* R27: any acknowledgement makes the successor count as up to date
      "unstable_successor",  \* R27: a group returns to a node that keeps lapsing
      "unstable_hands_over" } \* R26: a primary that keeps lapsing leaves its view alone
ASSUME {MaxOp, Lag, Pipeline} \subseteq Nat \ {0} /\ Bugs \subseteq BugNames

VARIABLES
  head,               \* The primary's last op.
  stored,             \* The successor's last op.
  known,              \* The successor's commit number.
  executed,           \* The last op that the successor has executed.
  reported,           \* Its last acknowledged op, less the backlog.
  primary_unstable,   \* The verdicts of the primary's failure detector.
  successor_unstable,
  moved               \* The primary has left its view for the successor's.
progress == <<stored, known, executed>>
verdicts == <<primary_unstable, successor_unstable>>
vars == <<head, progress, reported, verdicts, moved>>

Bug(b) == b \in Bugs

Init ==
    /\ head = 0 /\ stored = 0 /\ known = 0 /\ executed = 0 /\ reported = 0
    /\ primary_unstable = FALSE /\ successor_unstable = FALSE /\ moved = FALSE

\* Prepare: the primary appends an op.
\* Go: internal/models/placement Step; internal/runtime/replica Host.Request.
Prepare ==
    /\ ~moved /\ head < MaxOp /\ head' = head + 1
    /\ UNCHANGED <<progress, reported, verdicts, moved>>

\* Store: the successor stores the next op.
\* Go: internal/models/placement Step; internal/runtime/replica Host.Receive.
Store ==
    /\ ~moved /\ stored < head /\ stored < known + Pipeline /\ stored' = stored + 1
    /\ UNCHANGED <<head, known, executed, reported, verdicts, moved>>

\* Learn: the successor learns that the next op is committed.
\* Go: internal/models/placement Step; internal/runtime/replica Host.Receive.
Learn ==
    /\ ~moved /\ known < head /\ known' = known + 1
    /\ UNCHANGED <<head, stored, executed, reported, verdicts, moved>>

\* Execute: the successor executes the next op.
\* Go: internal/models/placement Step; internal/runtime/replica Host.execute.
Execute ==
    /\ ~moved /\ executed < known /\ executed < stored /\ executed' = executed + 1
    /\ UNCHANGED <<head, stored, known, reported, verdicts, moved>>

\* Acknowledge: the successor acknowledges its last op, and reports its backlog.
\* Go: internal/models/placement Step; internal/runtime/placement Backlog.
Acknowledge ==
    LET backlog == IF Bug("backlog_ignored") THEN 0 ELSE known - executed
    IN /\ ~moved /\ stored > 0
       /\ reported' = IF stored > backlog THEN stored - backlog ELSE 0
       /\ UNCHANGED <<head, progress, verdicts, moved>>

\* JudgePrimary: the failure detector changes its verdict on the primary's own node.
\* Go: internal/models/placement Step; internal/runtime/detector Detector.Tick.
JudgePrimary ==
    /\ ~moved /\ primary_unstable' = ~primary_unstable
    /\ UNCHANGED <<head, progress, reported, successor_unstable, moved>>

\* JudgeSuccessor: the failure detector changes its verdict on the preferred node.
\* Go: internal/models/placement Step; internal/runtime/detector Detector.Tick.
JudgeSuccessor ==
    /\ ~moved /\ successor_unstable' = ~successor_unstable
    /\ UNCHANGED <<head, progress, reported, primary_unstable, moved>>

KeepsUp == executed = head \/ (reported > 0 /\ (reported + Lag >= head \/ Bug("lag_ignored")))

\* HandOver: the primary leaves its view for the next one that the successor leads.
\* Go: internal/models/placement Step; internal/runtime/placement Situation.HandOver.
HandOver ==
    /\ ~moved /\ KeepsUp
    /\ ~primary_unstable \/ Bug("unstable_hands_over")
    /\ ~successor_unstable \/ Bug("unstable_successor")
    /\ moved' = TRUE
    /\ UNCHANGED <<head, progress, reported, verdicts>>

Next ==
    \/ Prepare \/ Store \/ Learn \/ Execute \/ Acknowledge
    \/ JudgePrimary \/ JudgeSuccessor \/ HandOver
Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* MoveIsShort, R27: however long the log is, the successor has few ops left to execute.
\* Mutants backlog_ignored and lag_ignored break it.
MoveIsShort == moved => head <= executed + Lag + Pipeline

\* MoveIsBetweenStableNodes, R26: neither node is likely to fail during the move.
\* Mutants unstable_successor and unstable_hands_over break it.
MoveIsBetweenStableNodes == moved => ~primary_unstable /\ ~successor_unstable
=============================================================================
