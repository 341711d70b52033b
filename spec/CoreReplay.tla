------------------------------- MODULE CoreReplay -------------------------------
(* Core, restricted to some runs of CoreRuns. It has two uses.                            *)
(*                                                                                        *)
(*  - It shows in a moment how a mutant of Core breaks an invariant.                      *)
(*  - Its state graphs tie the Go model, which validates the server's traces, to the      *)
(*    text of Core at real sizes. A graph has every outcome of each step of a run. It     *)
(*    also shows which other actions that replica could have taken, and which not.        *)
EXTENDS Naturals, Sequences, CoreMutants, CoreSwitches

CONSTANTS Followed, \* The names of the runs. The other constants are those of CoreState.
          N, Founders, Leavers, Born, Replicated, Checkpoints, Faults, MaxEpoch, MaxView,
          MaxRequest, MaxRead, MaxRestart, MaxFault, MaxVictim

VARIABLES run,      \* The name of the run.
          taken,    \* How many of its steps are taken. The other variables are those of CoreState.
          rep, msgs, checkpoints, committed, stale_read, used
vars == <<run, taken, rep, msgs, checkpoints, committed, stale_read, used>>

C == INSTANCE Core
All == INSTANCE CoreRuns
Runs == All!Runs

Actions ==
  { "Request", "BeginAppend", "StoreAppend", "DropAppends", "Acknowledge", "Commit",
    "LearnCommit", "BeginExecute", "Execute", "BeginFill", "StoreFill", "RefuseFill",
    "RepairHeaders", "ReceiveRead", "ConfirmReads", "AnswerRead", "BeginViewChange",
    "EnterViewChange", "SendVote", "Abstain", "Merge", "BeginAdoptMerged", "AdoptMerged",
    "BeginLead", "Lead", "BeginAdopt", "Adopt", "BeginEpoch", "EnterEpoch", "TakeCheckpoint",
    "StartTransfer", "AbandonTransfer", "BeginInstall", "Install", "Create", "Restart",
    "ReceiveProbe", "ConfirmToWiped", "Damage", "LoseBody", "Wipe", "BeginSeal", "ConfirmSeal",
    "Seal" }

Does(name, r) ==
  CASE name = "Request" -> C!Request(r)
    [] name = "BeginAppend" -> C!BeginAppend(r)
    [] name = "StoreAppend" -> C!StoreAppend(r)
    [] name = "DropAppends" -> C!DropAppends(r)
    [] name = "Acknowledge" -> C!Acknowledge(r)
    [] name = "Commit" -> C!Commit(r)
    [] name = "LearnCommit" -> C!LearnCommit(r)
    [] name = "BeginExecute" -> C!BeginExecute(r)
    [] name = "Execute" -> C!Execute(r)
    [] name = "BeginFill" -> C!BeginFill(r)
    [] name = "StoreFill" -> C!StoreFill(r)
    [] name = "RefuseFill" -> C!RefuseFill(r)
    [] name = "RepairHeaders" -> C!RepairHeaders(r)
    [] name = "ReceiveRead" -> C!ReceiveRead(r)
    [] name = "ConfirmReads" -> C!ConfirmReads(r)
    [] name = "AnswerRead" -> C!AnswerRead(r)
    [] name = "BeginViewChange" -> C!BeginViewChange(r)
    [] name = "EnterViewChange" -> C!EnterViewChange(r)
    [] name = "SendVote" -> C!SendVote(r)
    [] name = "Abstain" -> C!Abstain(r)
    [] name = "Merge" -> C!Merge(r)
    [] name = "BeginAdoptMerged" -> C!BeginAdoptMerged(r)
    [] name = "AdoptMerged" -> C!AdoptMerged(r)
    [] name = "BeginLead" -> C!BeginLead(r)
    [] name = "Lead" -> C!Lead(r)
    [] name = "BeginAdopt" -> C!BeginAdopt(r)
    [] name = "Adopt" -> C!Adopt(r)
    [] name = "BeginEpoch" -> C!BeginEpoch(r)
    [] name = "EnterEpoch" -> C!EnterEpoch(r)
    [] name = "TakeCheckpoint" -> C!TakeCheckpoint(r)
    [] name = "StartTransfer" -> C!StartTransfer(r)
    [] name = "AbandonTransfer" -> C!AbandonTransfer(r)
    [] name = "BeginInstall" -> C!BeginInstall(r)
    [] name = "Install" -> C!Install(r)
    [] name = "Create" -> C!Create(r)
    [] name = "Restart" -> C!Restart(r)
    [] name = "ReceiveProbe" -> C!ReceiveProbe(r)
    [] name = "ConfirmToWiped" -> C!ConfirmToWiped(r)
    [] name = "Damage" -> C!Damage(r)
    [] name = "LoseBody" -> C!LoseBody(r)
    [] name = "Wipe" -> C!Wipe(r)
    [] name = "BeginSeal" -> C!BeginSeal(r)
    [] name = "ConfirmSeal" -> C!ConfirmSeal(r)
    [] name = "Seal" -> C!Seal(r)

Init == C!Init /\ run \in Followed /\ taken = 0

\* If it is the turn of replica r, it takes the run's next step. Any other action that it could take
\* is a loop in the graph. Restart is left out there, because it has too many choices.
Turn(name, r) ==
  /\ taken < Len(Runs[run]) /\ Runs[run][taken + 1].replica = r
  /\ IF Runs[run][taken + 1].name = name
     THEN Does(name, r) /\ taken' = taken + 1 /\ UNCHANGED run
     ELSE name # "Restart" /\ ENABLED Does(name, r) /\ UNCHANGED vars

Next == \E r \in C!Replicas, name \in Actions : Turn(name, r)

Spec == Init /\ [][Next]_vars

---------------------------------------------------------------------------------
\* Core explains the invariants in full. A counterexample quotes the sentences here.

\* What a replica executes, or takes for committed, is a prefix of the one committed log.
\* Mutant core_walk_takes_pipeline.
Agreement == C!Agreement

\* A checkpoint covers only executed ops, and an install takes no replica back.
\* Mutant core_transfer_rewinds.
InOrder == C!InOrder

\* A view starts once, with one log.
\* Mutant core_primary_resumes.
OneStart == C!OneStart

\* A replication quorum of its voters keeps each committed op, apart from what faults destroy.
\* Mutant core_ack_over_hole.
Durable == C!Durable

\* The log of a view has every surviving op that was committed in an earlier view or epoch.
\* Mutant core_longest_log.
KeepsCommitted == C!KeepsCommitted

\* No replica nacks a committed op that it has acknowledged, whatever its disk has lost since.
\* Mutant core_nack_faulty.
NacksAreTrue == C!NacksAreTrue

\* A linearizable read sees every op that was committed before it arrived.
\* Mutant core_read_without_round.
FreshReads == C!FreshReads
=================================================================================
