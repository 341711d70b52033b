------------------------------- MODULE Backoff -------------------------------
(* How soon a primary hands its group over again, after a move that did not last (R27). *)
(* The preferred node may pass every test of modules Fitness and Placement, and still   *)
(* lose its view under load. For example, its disk may be just fast enough to count as  *)
(* fit. The group would then move there in every period, and stall each time. The rules:*)
(*  - A move has failed if the group is back within Trial periods.                      *)
(*  - After a failed move the primary waits for Factor periods. Each further failure in *)
(*    a row multiplies the wait by Factor, up to MaxWait.                               *)
(*  - A move that lasts, or a restart of the preferred node, ends the row.              *)
(*                                                                                      *)
(* Abstractions:                                                                        *)
(*  - Time passes in the periods at which a node considers its moves.                   *)
(*  - The group always returns to the same primary, which does not restart.             *)
(*  - The other conditions of a move may hold at any time; module Placement has them.   *)
EXTENDS Naturals

CONSTANTS Trial,   \* A move lasts if the group stays away for more periods than this.
          Factor,  \* The first wait, and the factor by which it grows.
          MaxWait, \* The longest wait.
          Bugs     \* Deliberate defects.
BugNames ==
    { "moves_at_once",        \* R27: a failed move does not delay the next
      "wait_stays_short",     \* R27: the wait does not grow
      "lasting_move_counts",  \* R27: a move that has lasted counts as a failure
      "restart_keeps_wait" }  \* R27: a repaired node must wait for its groups
ASSUME /\ {Trial, Factor, MaxWait} \subseteq Nat \ {0} /\ Factor > 1 /\ MaxWait >= Factor
       /\ Bugs \subseteq BugNames

VARIABLES
  away,     \* The primary has handed the group over, and has not led it since.
  age,      \* The periods since the group has left or returned.
  wait,     \* How many periods after its return the group may leave again.
  failures  \* For the properties: how many moves in a row have failed.
vars == <<away, age, wait, failures>>

Bug(b) == b \in Bugs
Min(a, b) == IF a < b THEN a ELSE b

Init == away = FALSE /\ age = 0 /\ wait = 0 /\ failures = 0

\* Pass: a period ends. No rule tells higher ages apart.
\* Go: internal/models/backoff Step; internal/runtime/groups Schedule.Due.
Pass ==
    /\ age < (IF away THEN Trial + 1 ELSE MaxWait) /\ age' = age + 1
    /\ UNCHANGED <<away, wait, failures>>

MayMove == ~away /\ (age >= wait \/ Bug("moves_at_once"))

\* HandOver: the primary hands the group over to the preferred node.
\* Go: internal/models/backoff Step; internal/runtime/placement Backoff.HandedOver.
HandOver ==
    /\ MayMove /\ away' = TRUE /\ age' = 0
    /\ UNCHANGED <<wait, failures>>

\* The wait that some failures in a row call for.
WaitAfter(n) == IF n = 0 THEN 0 ELSE Min(Factor ^ n, MaxWait)
Longer == IF wait = 0 \/ Bug("wait_stays_short") THEN Factor ELSE Min(wait * Factor, MaxWait)

\* Return: the preferred node loses its view, and the same primary leads again.
\* Go: internal/models/backoff Step; internal/runtime/placement Backoff.Returned.
Return ==
    /\ away /\ away' = FALSE /\ age' = 0
    /\ wait' = IF age <= Trial \/ Bug("lasting_move_counts") THEN Longer ELSE 0
    /\ failures' = IF age > Trial THEN 0
                   ELSE IF WaitAfter(failures) = MaxWait THEN failures ELSE failures + 1

\* Restart: the preferred node restarts, so it loses the group if it has it.
\* Go: internal/models/backoff Step; internal/runtime/placement Backoff.Restarted.
Restart ==
    /\ away' = FALSE /\ age' = 0 /\ failures' = 0
    /\ wait' = IF Bug("restart_keeps_wait") THEN wait ELSE 0

Next == Pass \/ HandOver \/ Return \/ Restart
Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* FailedMovesGetRarer, R27: the more moves have failed, the longer the group stays put.
\* Mutants moves_at_once and wait_stays_short break it.
FailedMovesGetRarer == MayMove => age >= WaitAfter(failures)

\* WaitsNoLonger, R27: only failed moves keep a group from its preferred node, and not forever.
\* Mutants lasting_move_counts and restart_keeps_wait break it.
WaitsNoLonger == ~away /\ age >= WaitAfter(failures) => MayMove
=============================================================================
