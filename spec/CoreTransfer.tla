----------------------------- MODULE CoreTransfer -----------------------------
(* Checkpoints and state transfer in Core. A checkpoint is named by the last entry that *)
(* it covers. Disk has the order of the writes. No module has the chunks.               *)
EXTENDS CoreState

\* R, whose checkpoint becomes e, takes the step.
Release(r, R, e) ==
  LET Kept(S) == { x \in S : Len(x) > Len(e) }
  IN /\ Put(r, [R EXCEPT !.checkpoint = Len(e), !.base = Larger(@, Len(e)), !.stored = Kept(@),
                         !.faulty = Kept(@), !.doubtful = Kept(@), !.refused = Kept(@)], msgs)
     /\ checkpoints' = checkpoints \cup {e}
     /\ UNCHANGED <<committed, stale_read, used>>

\* TakeCheckpoint(r): a replica releases its log up to an executed op.  Only a header shows that
\* an epoch has ended, so that op is no change of voters.  R17, R30.
\* Go: model/core State.takeCheckpoint; impl/vsr Replica.onRebased.
TakeCheckpoint(r) ==
  LET R == rep[r]
      executed == IF Bug("core_serve_checkpoint_ahead_of_commit") THEN R.log
                  ELSE Prefix(R.log, R.commit_min) IN
  /\ Checkpoints
  /\ \E e \in Above(executed, R.checkpoint) : ChangeOf(e) = 0 /\ Release(r, R, e)

\* A checkpoint must be known to be committed, and be in the hash chain of the adopted log.
MayInstall(R, e) ==
  /\ IsIdle(R) /\ IsRepairing(R) /\ R.log_view = R.view /\ e \in checkpoints
  /\ \/ /\ Len(e) > R.commit_min /\ Len(e) <= R.commit_max
        /\ Len(e) >= UnderRepair(R).base /\ Has(UnderRepair(R).log, e)
     \/ Bug("any_checkpoint")

\* StartTransfer(r): a replica begins to fetch a checkpoint that a peer has had.  R21.
\* Go: model/core State.startTransfer; impl/vsr Replica.startTransfer.
StartTransfer(r) ==
  LET R == rep[r] IN
  /\ R.installing = <<>>
  /\ \E e \in checkpoints : MayInstall(R, e) /\ Step(r, [R EXCEPT !.fetching = e], msgs)

\* AbandonTransfer(r): a replica gives up a fetch, or the snapshot fails verification.  R21.
\* Go: model/core State.abandonTransfer; impl/vsr Replica.dropTransfer.
AbandonTransfer(r) ==
  LET R == rep[r] IN
  /\ R.fetching # <<>> \/ R.installing # <<>>
  /\ Step(r, [R EXCEPT !.fetching = <<>>, !.installing = <<>>], msgs)

\* BeginInstall(r): a replica begins to install the fetched checkpoint.  Unlike a fetch, an
\* install outlasts a change of view.  R21.
\* Go: model/core State.beginInstall; impl/vsr Replica.advanceTransfer.
BeginInstall(r) ==
  LET R == rep[r] IN
  /\ R.fetching # <<>> /\ MayInstall(R, R.fetching)
  /\ Step(r, [R EXCEPT !.fetching = <<>>, !.installing = R.fetching], msgs)

\* Install(r): the checkpoint is durable, and replaces the execution of the ops up to it.  R21.
\* Go: model/core State.install; impl/vsr Replica.finishTransfer.
Install(r) ==
  LET R == rep[r]
      op == Len(R.installing)
      Kept(log) == IF Bug("core_install_truncates") THEN R.installing ELSE log IN
  /\ R.installing # <<>>
  /\ Release(r, [R EXCEPT !.commit_min = op, !.executing = <<>>, !.installing = <<>>,
                          !.log = Kept(@), !.tip = Kept(@),
                          !.merged = IF @ = <<>> THEN @
                                     ELSE <<[@[1] EXCEPT !.base = Larger(@, op)]>>],
             R.installing)
===============================================================================
