--------------------------------- MODULE Core ---------------------------------
(* The production core as the server runs it, with all its features: early              *)
(* prepares, checkpoints and state transfer, reads, corrupt and untrusted logs, lost    *)
(* disks, both policies, learners and epochs. VSR, Merge, Reads and                     *)
(* Membership each detail one of these and leave out the others.                        *)
(*                                                                                      *)
(* Its actions have the grain of the core's events, so each event of a recorded run is  *)
(* checked against one of them. CoreProof proves the same text safe for any size,       *)
(* under its assumptions on faults. The invariants below are also checked after every   *)
(* event of a run, whatever its faults.                                                 *)
(*                                                                                      *)
(* Read CoreState first.                                                                *)
EXTENDS CoreNormal, CoreSeal, CoreViewChange, CoreTransfer, CoreRecovery

Init ==
  /\ rep = [r \in Replicas |-> NewReplica]
  /\ msgs = [v \in Views |-> IF v = 0 THEN [Silence EXCEPT !.logs = {<<>>}] ELSE Silence]
  /\ checkpoints = {} /\ committed = <<>> /\ stale_read = FALSE
  /\ used = [requests |-> 0, reads |-> 0, restarts |-> 0, faults |-> 0, victims |-> {}]

Next ==
  \E r \in Replicas :
    \/ Request(r) \/ BeginAppend(r) \/ StoreAppend(r) \/ DropAppends(r)
    \/ Acknowledge(r) \/ Commit(r) \/ LearnCommit(r) \/ BeginExecute(r)
    \/ Execute(r) \/ BeginFill(r) \/ StoreFill(r) \/ RefuseFill(r)
    \/ RepairHeaders(r) \/ ReceiveRead(r) \/ ConfirmReads(r) \/ AnswerRead(r)
    \/ BeginViewChange(r) \/ EnterViewChange(r) \/ SendVote(r) \/ Abstain(r)
    \/ Merge(r) \/ BeginAdoptMerged(r) \/ AdoptMerged(r) \/ BeginLead(r)
    \/ Lead(r) \/ BeginAdopt(r) \/ Adopt(r) \/ BeginEpoch(r)
    \/ EnterEpoch(r) \/ TakeCheckpoint(r) \/ StartTransfer(r) \/ AbandonTransfer(r)
    \/ BeginInstall(r) \/ Install(r) \/ Create(r) \/ Restart(r)
    \/ ReceiveProbe(r) \/ ConfirmToWiped(r) \/ Damage(r) \/ LoseBody(r)
    \/ Wipe(r) \/ BeginSeal(r) \/ ConfirmSeal(r) \/ Seal(r)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* What a replica executes, or takes for committed, is a prefix of the one committed log.
\* Mutant enter_uncommitted.
Agreement ==
  \A r \in Replicas :
    LET R == rep[r]
        known == IF MayBeMisled(r, R) THEN Certain(R) ELSE R.commit_max
    IN /\ known <= Len(committed) /\ Has(committed, Prefix(R.log, known))
       /\ Has(committed, R.executing)

\* A checkpoint covers only executed ops. Those, and the ops below a base, are committed.
\* An install takes no replica back.
\* Mutant any_checkpoint.
InOrder ==
  \A r \in Replicas :
    LET R == rep[r]
    IN /\ R.checkpoint <= Smaller(R.base, R.commit_min)
       /\ Larger(R.base, R.commit_min) <= Smaller(R.commit_max, Len(R.log))
       /\ R.installing # <<>> => R.commit_min <= Len(R.installing)

\* A view starts once, with one log. It therefore has one prepare for each op.
\* Mutant created_twice.
OneStart == \A v \in Views : msgs[v].starts <= 1 /\ Cardinality(msgs[v].logs) <= 1

\* A replication quorum of its voters keeps each committed op, apart from what faults destroy.
\* If Exact, a fault at op 7 excuses a replica from the ops up to 7, and from no later one.
\* Mutant learner_acknowledges.
Durable ==
  \A e \in Above(committed, 0) :
    LET Keeps(R) == \/ e \in R.stored \/ Len(e) <= R.checkpoint
                    \/ R.struck \/ \E x \in R.exposed : Has(x, e)
    IN Cardinality({ r \in Voters(ViewOf(e)) : Keeps(rep[r]) }) >= ReplicationQuorum(ViewOf(e))

\* The log of a view has every op that was committed in an earlier view or epoch, apart from
\* those that a power loss has taken from all voters (Surviving).
\* Mutant lone_vote.
KeepsCommitted ==
  \A u, v \in Views :
    u < v => \A log \in msgs[v].logs : Has(log, Prefix(committed, msgs[u].commit))

\* No replica nacks a committed op that it has acknowledged, whatever its disk has lost since.
\* Mutant damage_is_trusted.
NacksAreTrue ==
  \A u, v \in Views :
    u < v => \A m \in msgs[v].votes :
      LET acked == Prefix(committed, Smaller(msgs[u].commit, msgs[u].acks[m.from]))
      IN \A e \in Above(acked, m.commit) : ~Nacks(m, e)

\* A linearizable read sees every op that was committed before it arrived.
\* Mutant read_too_early.
FreshReads == ~stale_read
===============================================================================
