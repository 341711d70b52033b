-------------------------------- MODULE Normal -------------------------------
\* This module teaches the protocol, and takes no new behaviour. Core specifies the server.
(* The normal case (VRR 4.1). The primary gives each request the next op number and     *)
(* sends a Prepare. Each backup stores the prepare and replies with PrepareOK. The op   *)
(* commits when a replication quorum has stored it.                                     *)
(*                                                                                      *)
(* A backup acknowledges only stored bytes (R3). If it acknowledged a different body    *)
(* with the same op number, the primary could commit an op that no backup holds (mutant *)
(* stale_body). The rules "durable before send" (R1) and "classify every prepare" (R8)  *)
(* also apply here.                                                                     *)
(*                                                                                      *)
(* Under EarlyPrepare the primary writes its own copy while the backups write theirs    *)
(* (R23). It counts that copy only once it is stored. Otherwise it could commit an op   *)
(* that one disk holds (mutant commit_before_store).                                    *)
EXTENDS Replica

\* Primary p has stored its own prepare e, which enters its log.
StoreOwn(p, e) ==
  /\ headers' = [headers EXCEPT ![p] = Append(@, e)]
  /\ bodies' = [bodies EXCEPT ![p] = @ \cup {e}]

\* ClientRequest(p): the primary assigns the next op to a request and sends the
\* prepare to every backup.  VRR 4.1, steps 1 to 3.
\* Go: model/vsr ClientRequest; impl/vsr Replica.onRequest.
\* Without EarlyPrepare, the primary's own copy is durable before it sends the Prepare.
ClientRequest(p) ==
  /\ IsPrimary(p) /\ requests < MaxRequest
  /\ LET e == [op |-> Len(headers[p]) + Len(Unstored(p)) + 1, view |-> view[p],
               request |-> requests + 1]
     IN /\ IF EarlyPrepare THEN UNCHANGED <<headers, bodies>> ELSE StoreOwn(p, e)
        /\ pipeline' = [pipeline EXCEPT ![p] = Append(@, e)]
        /\ prepares' = [prepares EXCEPT ![view[p]] = @ \cup {e}]
  /\ requests' = requests + 1
  /\ UNCHANGED <<status, view, merged, log_view, log_view_durable, commit_min, commit_max,
                 prepare_oks, commits, start_view_changes, do_view_changes, start_views,
                 answers, restarts, acknowledged>>

\* PrimaryStore(p): the primary finishes writing the oldest prepare that it has sent.
\* Only now does the op enter its log. R23.
\* Go: model/vsr PrimaryStore; impl/vsr Replica.onOwnPrepareStored.
PrimaryStore(p) ==
  /\ Unstored(p) # <<>> /\ StoreOwn(p, Head(Unstored(p)))
  /\ UNCHANGED <<status, view, merged, log_view, log_view_durable, commitVars, viewNetwork,
                 answers, bounds, acknowledged>>

\* ReceivePrepare(r): a backup in the primary's view takes the next op, stores it
\* and acknowledges it.  VRR 4.1, step 4; R8, class "next".
\* Go: model/vsr ReceivePrepare; impl/vsr Replica.onPrepare, onPrepareStored.
\* With durable headers, a backup may accept an op above a hollow op, because it
\* acknowledges each op separately. Under LazyLogView it may not: a restart would cut the
\* log at the hollow op and lose the acknowledged one (mutant ack_over_hole).
ReceivePrepare(r) ==
  /\ IsBackup(r)
  /\ LazyLogView => ~HasHole(r) \/ Bug("ack_over_hole")
  /\ \E e \in prepares[view[r]] :
       /\ e.op = Len(headers[r]) + 1
       /\ headers' = [headers EXCEPT ![r] = Append(@, e)]
       /\ bodies' = [bodies EXCEPT ![r] = IF Stored(r, e) THEN @ ELSE @ \cup {e}]
       /\ SendPrepareOK(r, view[r], e)
  /\ UNCHANGED <<status, view, merged, log_view, log_view_durable, commitVars, prepares,
                 commits, start_view_changes, do_view_changes, start_views, answers,
                 bounds, acknowledged>>

\* The ops that primary p may commit: those that it has stored itself (R23).
Committable(p) == IF Bug("commit_before_store") THEN headers[p] \o Unstored(p) ELSE headers[p]

\* PrimaryCommit(p): a replication quorum holds the op above commit_max, so it is
\* committed and the client may be told.  VRR 4.1, step 5; R3.
\* Go: model/vsr PrimaryCommit; impl/vsr Replica.onPrepareOK.
\* In Apache Iggy's design the primary also executes the op here if it is the head of the
\* pipeline (on_ack). With one commit walk (R5), only WalkExecute executes ops.
PrimaryCommit(p) ==
  /\ IsPrimary(p) /\ commit_max[p] < Len(Committable(p))
  /\ LET op   == commit_max[p] + 1
         e    == Committable(p)[op]
         by   == {p} \cup { r \in Replicas : <<r, e>> \in prepare_oks[view[p]] }
         head == pipeline[p] # <<>> /\ pipeline[p][1].op = op
         execute == ~Walk /\ commit_min[p] = commit_max[p] /\ head
     IN /\ Cardinality(by) >= ReplicationQuorum
        /\ commit_max' = [commit_max EXCEPT ![p] = op]
        /\ commit_min' = IF execute THEN [commit_min EXCEPT ![p] = op] ELSE commit_min
        /\ pipeline' = IF execute \/ (Walk /\ head)
                       THEN [pipeline EXCEPT ![p] = Tail(@)] ELSE pipeline
        /\ acknowledged' = IF op > Len(acknowledged) THEN Append(acknowledged, e)
                           ELSE acknowledged
        /\ commits' = IF Bug("commit_number_not_sent") THEN commits
                      ELSE [commits EXCEPT ![view[p]] = op]
  /\ UNCHANGED <<status, view, merged, logVars, prepares, prepare_oks, start_view_changes,
                 do_view_changes, start_views, answers, bounds>>

\* ReceiveCommit(r, k): a backup hears commit number k of its view: the newest,
\* or an older one that was delayed.  A Commit or a later Prepare carries it.
\* VRR 4.1, steps 6 and 7.
\* Go: model/vsr ReceiveCommit; impl/vsr Replica.learnCommit.
ReceiveCommit(r, k) ==
  /\ IsBackup(r) /\ commit_max[r] < k /\ k <= commits[view[r]]
  /\ commit_max' = [commit_max EXCEPT ![r] = k]
  /\ UNCHANGED <<status, view, merged, logVars, commit_min, pipeline, viewNetwork, answers,
                 bounds, acknowledged>>
=============================================================================
