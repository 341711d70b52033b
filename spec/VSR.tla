--------------------------------- MODULE VSR ---------------------------------
(* Viewstamped Replication: this module composes the sub-protocols and states their     *)
(* invariants and liveness properties. Read Replica first, then Normal, CommitWalk,     *)
(* ViewChange, Repair and Recovery.                                                     *)
(*                                                                                      *)
(* With Bugs = {} every property holds. Each member of BugNames is a mutant that breaks *)
(* one rule. The cfg bug-NAME enables it and shows which property then fails.           *)
EXTENDS Normal, Repair, CommitWalk, Recovery

Init ==
  /\ status = [r \in Replicas |-> "normal"]
  /\ view = [r \in Replicas |-> 0] /\ log_view = [r \in Replicas |-> 0]
  /\ log_view_durable = [r \in Replicas |-> 0]
  /\ headers = [r \in Replicas |-> <<>>] /\ bodies = [r \in Replicas |-> {}]
  /\ commit_min = [r \in Replicas |-> 0] /\ commit_max = [r \in Replicas |-> 0]
  /\ pipeline = [r \in Replicas |-> <<>>] /\ merged = [r \in Replicas |-> <<>>]
  /\ prepares = [v \in Views |-> {}] /\ prepare_oks = [v \in Views |-> {}]
  /\ commits = [v \in Views |-> 0] /\ start_view_changes = [v \in Views |-> {}]
  /\ do_view_changes = [v \in Views |-> {}] /\ start_views = [v \in Views |-> {}]
  /\ answers = [r \in Replicas |-> {}]
  /\ requests = 0 /\ restarts = 0 /\ acknowledged = <<>>

Next ==
  \/ \E r \in Replicas :
       \/ ClientRequest(r) \/ PrimaryStore(r) \/ ReceivePrepare(r) \/ PrimaryCommit(r)
       \/ WalkExecute(r) \/ PipelineExecute(r) \/ StallTruncate(r)
       \/ StartViewChange(r) \/ SendDoViewChange(r) \/ BecomePrimary(r) \/ Restart(r)
  \/ \E r \in Replicas, k \in Ops : ReceiveCommit(r, k) \/ RepairPrepare(r, k)
  \/ \E r \in Replicas, v \in Views :
       ReceiveStartViewChange(r, v) \/ ReceiveStartView(r, v) \/ Recover(r, v)
  \/ \E r \in Replicas, j \in Replicas : AnswerProbe(r, j)
  \/ \E r \in Replicas, S \in VoterSets : MergeVotes(r, S)

Spec == Init /\ [][Next]_vars

\* The steps that a live system must keep taking. Nothing forces a request, a timeout, a
\* crash, the return of a crashed replica, or a second merge.
FirstMerge(r) == merged[r] = <<>> /\ \E S \in Quorums : MergeVotes(r, S)
FairStep(r) ==
  \/ ReceivePrepare(r) \/ PrimaryCommit(r) \/ WalkExecute(r) \/ PipelineExecute(r)
  \/ PrimaryStore(r) \/ LiveRepair(r) \/ SendDoViewChange(r) \/ BecomePrimary(r)
  \/ \E k \in Ops : ReceiveCommit(r, k)
  \/ \E v \in Views : ReceiveStartViewChange(r, v) \/ ReceiveStartView(r, v)
  \/ FirstMerge(r)
\* Weak fairness holds for each replica and each kind of step: a step that stays enabled
\* is eventually taken. Fairness of FairStep(r) as a whole would let one kind of step
\* repeat forever while another never happens.
LiveSpec ==
  Spec /\ \A r \in Replicas :
    /\ WF_vars(ReceivePrepare(r)) /\ WF_vars(PrimaryCommit(r)) /\ WF_vars(WalkExecute(r))
    /\ WF_vars(PipelineExecute(r)) /\ WF_vars(LiveRepair(r)) /\ WF_vars(SendDoViewChange(r))
    /\ WF_vars(BecomePrimary(r)) /\ WF_vars(\E k \in Ops : ReceiveCommit(r, k))
    /\ WF_vars(\E v \in Views : ReceiveStartViewChange(r, v))
    /\ WF_vars(\E v \in Views : ReceiveStartView(r, v))
    /\ WF_vars(FirstMerge(r)) /\ WF_vars(PrimaryStore(r))

-----------------------------------------------------------------------------
\* Invariants.  Each names the mutant that breaks it.

Entry == [op : Ops, view : Views, request : Ops]
\* The variables have their types, log_view <= view, and each entry is at its op number.
\* No mutant breaks it: it catches mistakes in the module itself.
TypeOK ==
  /\ status \in [Replicas -> {"normal", "view_change", "recovering"}]
  /\ view \in [Replicas -> Views] /\ log_view \in [Replicas -> Views]
  /\ \A r \in Replicas :
       /\ log_view[r] <= view[r] /\ bodies[r] \subseteq Entry
       /\ Entries(headers[r]) \subseteq Entry
       /\ \A i \in 1..Len(headers[r]) : headers[r][i].op = i
  /\ commit_min \in [Replicas -> 0..MaxRequest] /\ commit_max \in [Replicas -> 0..MaxRequest]

\* Every op that a replica executed is the acknowledged op, with the right body.
\* Mutants volatile_view, dvc_drops_hollow, headers_volatile, stall_truncates,
\* half_is_quorum.
Agreement ==
  \A r \in Replicas : \A i \in 1..commit_min[r] :
    i <= Len(headers[r]) /\ i <= Len(acknowledged) /\ Holds(r, acknowledged[i])

\* Every op that a replica knows as committed is the acknowledged op at that number.
\* Mutant longest_log.
CommitAgree ==
  \A r \in Replicas : \A i \in 1..commit_max[r] :
    i <= Len(acknowledged) /\ (i <= Len(headers[r]) => headers[r][i] = acknowledged[i])

\* An acknowledged op always stays in the logs and journals of a replication quorum.
\* Mutants send_first, longest_log, half_is_quorum, one_quorum, commit_before_store.
AckedDurable ==
  \A i \in 1..Len(acknowledged) :
    Cardinality({ r \in Replicas : Holds(r, acknowledged[i]) })
      >= Rules!ReplicationQuorum(N)

\* Every prepare in the primary's pipeline is in its log and its journal, or is being written.
\* Mutants stall_is_pipeline, start_hollow.
PipelineBacked ==
  \A r \in Replicas : \A i \in 1..Len(pipeline[r]) :
    LET e == pipeline[r][i]
    IN IF e.op > Len(headers[r]) THEN EarlyPrepare
       ELSE headers[r][e.op] = e /\ Stored(r, e)

\* The pipeline contains no executed op, so no op is executed twice.
\* Mutant walk_takes_pipeline.
PipelineAhead == \A r \in Replicas : pipeline[r] # <<>> => pipeline[r][1].op > commit_min[r]

\* A replica that sent PrepareOK in its log view still holds that body at that op (R3).
\* Mutants no_nonce, stale_body, same_view_sv, ack_over_hole, answer_before_store.
PrepareOKBacked ==
  \A v \in Views : \A x \in prepare_oks[v] :
    log_view[x[1]] = v /\ status[x[1]] # "recovering" => Holds(x[1], x[2])

\* A view starts with only one log, even if its primary restarts.
\* Mutant volatile_view.
OneStart == \A v \in Views : Cardinality(start_views[v]) <= 1

\* A view has one prepare for each op, even if its primary has lost one in a crash (R23).
\* Mutant primary_resumes.
OnePrepare == \A v \in Views : \A e, f \in prepares[v] : e.op = f.op => e = f

\* A replica executes only ops that it knows to be committed.
\* No mutant breaks it: the guards of both commit drivers imply it.
CommitOrder == \A r \in Replicas : commit_min[r] <= commit_max[r]

-----------------------------------------------------------------------------
\* Liveness.

\* A replication quorum follows primary p.
Stable(p) ==
  /\ IsPrimary(p)
  /\ Cardinality({ r \in Replicas : status[r] = "normal" /\ view[r] = view[p] })
       >= ReplicationQuorum
CaughtUp(p) == \A r \in Replicas : status[r] = "normal" /\ view[r] = view[p]
                                   => commit_min[r] = Len(headers[p])
\* A view-change quorum and the new primary p are in the same unfinished view change.
Changing(p) ==
  /\ status[p] = "view_change" /\ Primary(view[p]) = p
  /\ Cardinality({ r \in Replicas : status[r] = "view_change" /\ view[r] = view[p] })
       >= ViewChangeQuorum
\* The new primary waits for a body that only crashed replicas hold. This view cannot
\* start. A later view can, with the votes of the running replicas.
Starved(p) ==
  /\ merged[p] # <<>>
  /\ \E e \in Entries(merged[p][1].log) :
       ~Stored(p, e) /\ \A s \in Replicas : e \in bodies[s] => status[s] = "recovering"

\* While a quorum follows one primary, its whole log eventually commits, and every
\* follower executes it (R9, R10).
\* Mutants narrow_repair, fill_is_duplicate, prepare_ok_once, commit_number_not_sent,
\* same_view_sv.
Progress == \A p \in Replicas : Stable(p) ~> (~Stable(p) \/ CaughtUp(p))

\* A view change that a quorum and its primary have entered eventually ends. The view
\* starts, or a replica crashes or moves to a higher view. The exception is a starved
\* primary, which needs a timeout (R9, R13).
\* Mutants repair_only_when_normal, join_is_silent.
ViewChangeCompletes ==
  \A p \in Replicas : Changing(p) ~> (~Changing(p) \/ Starved(p))

\* Both liveness properties as one invariant, which is cheaper to check: when no fair
\* step is enabled, no work is left undone. This suffices if fair steps form no cycle,
\* which the Go model checks. One mutant has such a cycle, and only the properties above
\* find it.
\* Mutants narrow_repair, fill_is_duplicate, prepare_ok_once, commit_number_not_sent,
\* repair_only_when_normal, join_is_silent.
Quiet == \A r \in Replicas : ~ENABLED FairStep(r)
NoStall == Quiet => \A p \in Replicas : /\ Stable(p) => CaughtUp(p)
                                        /\ Changing(p) => Starved(p)
=============================================================================
