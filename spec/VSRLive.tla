-------------------------------- MODULE VSRLive --------------------------------
(* The liveness theorems of VSR. VSRLiveProof and CommitWalkProof prove them for *)
(* any number of replicas. Each is about the behaviours of Spec.                 *)
(*                                                                               *)
(* Progress and ViewChangeCompletes of module VSR hold only because requests,    *)
(* restarts and views run out. The proofs of these theorems use no such bound.   *)
(* They also assume fairness only of the replicas concerned. The others may      *)
(* stop, crash or time out at any time.                                          *)
EXTENDS VSR

Fair(Q) ==
  \A r \in Q :
    /\ WF_vars(PrimaryStore(r)) /\ WF_vars(ReceivePrepare(r)) /\ WF_vars(LiveRepair(r))
    /\ WF_vars(PrimaryCommit(r)) /\ WF_vars(\E k \in Ops : ReceiveCommit(r, k))
    /\ WF_vars(WalkExecute(r))
    /\ WF_vars(SendDoViewChange(r)) /\ WF_vars(FirstMerge(r)) /\ WF_vars(BecomePrimary(r))
    /\ WF_vars(\E v \in Views : ReceiveStartView(r, v))

Follows(r, v) == status[r] = "normal" /\ view[r] = v
AllFollow(Q, v) == \A r \in Q : Follows(r, v)
AllIn(Q, v) == \A r \in Q : view[r] = v /\ status[r] # "recovering"

\* While a replication quorum with the primary stays normal in view v, each of its members
\* executes each op k that the primary has prepared. iggy#4075 broke this.
Prepared(Q, v, k) ==
  /\ Primary(v) \in Q /\ AllFollow(Q, v)
  /\ k <= commit_max[Primary(v)] + Len(pipeline[Primary(v)])
OpsExecute(Q) ==
  \A v \in Views, k \in Ops :
    Prepared(Q, v, k) ~> (~AllFollow(Q, v) \/ \A r \in Q : commit_min[r] >= k)
ReplicationQuorums == { Q \in SUBSET Replicas : Cardinality(Q) >= ReplicationQuorum }
Executes == \A Q \in ReplicationQuorums : Fair(Q) => OpsExecute(Q)

\* While a view-change quorum with the primary stays in view v, that view starts and each member
\* follows it. The exception is a body that only crashed replicas hold.
Gathered(Q, v) == Primary(v) \in Q /\ AllIn(Q, v)
ViewStarts(Q) ==
  \A v \in Views : Gathered(Q, v) ~> (~AllIn(Q, v) \/ Starved(Primary(v)) \/ AllFollow(Q, v))
Starts == \A Q \in Quorums : Fair(Q) => ViewStarts(Q)

\* A restarted replica r ends its recovery, if p stays primary of a view that is not below r's,
\* and if r does not crash again and again. r either adopts a log or enters a view change.
FairProbe(p, r) ==
  /\ WF_vars(PrimaryStore(p)) /\ WF_vars(AnswerProbe(p, r))
  /\ WF_vars(\E v \in Views : Recover(r, v)) /\ <>[][~Restart(r)]_vars
Probes(p, r, v) == status[r] = "recovering" /\ view[r] <= v /\ Primary(v) = p /\ Follows(p, v)
RecoveryEnds(p, r) ==
  \A v \in Views : Probes(p, r, v) ~> (status[r] # "recovering" \/ ~Follows(p, v))
Recovers == \A p, r \in Replicas : FairProbe(p, r) => RecoveryEnds(p, r)

\* A replica that stays normal executes each committed op from its log, if it has the bodies up
\* to that op, and keeps the op in its log. iggy#4294 broke this.
Ready(r, v, k) == /\ Follows(r, v) /\ k <= commit_max[r] /\ k <= Len(headers[r])
                  /\ \A i \in 1..k : headers[r][i] \in bodies[r]
WalkEnds(r) ==
  \A v \in Views, k \in Ops :
    Ready(r, v, k) ~> (~Follows(r, v) \/ (commit_min[r] >= k /\ k <= Len(headers[r])))
Walks == \A r \in Replicas : WF_vars(WalkExecute(r)) /\ WF_vars(PipelineExecute(r)) => WalkEnds(r)
================================================================================
