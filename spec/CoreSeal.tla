-------------------------------- MODULE CoreSeal --------------------------------
(* An announcement can outlive its sender's disk. Replica 1 of three announces view 1,    *)
(* gets a new disk, and rejoins view 0. Replica 2 counts that announcement and votes. It  *)
(* too gets a new disk and rejoins view 0, where it acknowledges an op. Its old vote then *)
(* starts view 1 without that op.                                                         *)
(*                                                                                        *)
(* A quorum had announced view 1, but no quorum was ever in it at the same time. So a     *)
(* replica asks the announcers again before it votes. If the same boots answer, they were *)
(* all in the view when it asked. The view is then sealed: too few voters remain to       *)
(* confirm an earlier view to a new disk, however many disks are lost in turn. R38.       *)
EXTENDS CoreState

\* BeginSeal(r): a voter asks the boots that have announced its view again.  It discards the
\* answers to its earlier questions.  R38.
\* Go: model/core State.beginSeal; impl/vsr Replica.beginSeal.
BeginSeal(r) ==
  LET R == rep[r] IN
  /\ R.status = "view_change" /\ BootOf(r) \in msgs[R.view].boots
  /\ Step(r, [R EXCEPT !.asked = msgs[R.view].boots, !.stayed = {r}], msgs)

\* ConfirmSeal(r): a voter answers that question.  The answer counts only if the same boot has made
\* the announcement.  R38.
\* Go: model/core State.confirmSeal; impl/vsr Replica.confirmSeal.
ConfirmSeal(r) ==
  /\ rep[r].status = "view_change"
  /\ \E q \in Replicas \ {r} :
       /\ rep[q].view = rep[r].view
       /\ \E b \in rep[q].asked : b.from = r /\ (b = BootOf(r) \/ Bug("core_seal_by_any_boot"))
       /\ Step(q, [rep[q] EXCEPT !.stayed = @ \cup {r}], msgs)

\* Seal(r): a quorum has answered, and the voter tells the others that they may vote.  R38.
\* Go: model/core State.seal; impl/vsr Replica.countAnswer.
Seal(r) ==
  LET R == rep[r] IN
  /\ r \in R.stayed /\ Cardinality(R.stayed) >= ViewChangeQuorum(R.view)
  /\ Step(r, R, [msgs EXCEPT ![R.view].sealed = TRUE])
=================================================================================
