------------------------------ MODULE CommitWalk -----------------------------
(* Execution of committed ops (VRR 4.1, steps 5 and 7). The commit walk is the loop     *)
(* that executes them in order, from commit_min to commit_max. It stalls at an op whose *)
(* body is missing, and waits for repair.                                               *)
(*                                                                                      *)
(* Three rules apply: one commit walk (R5), a stall never truncates (R6), and only a    *)
(* new view shortens the log (R7). In iggy#4294 a new primary mistook the head of its   *)
(* own pipeline for a stall and truncated committed ops (mutant stall_is_pipeline).     *)
EXTENDS Replica

\* True if r has a committed op in its log that it has not executed.
Pending(r) == /\ status[r] = "normal"
              /\ commit_min[r] < commit_max[r] /\ commit_min[r] < Len(headers[r])
\* True if the next op to execute is the head of the pipeline. In Apache Iggy's design
\* the pipeline's driver owns that op. With one commit walk the pipeline lies above
\* commit_max.
AtPipelineHead(r) == pipeline[r] # <<>> /\ pipeline[r][1].op = commit_min[r] + 1
Walkable(r) == /\ Pending(r) /\ Stored(r, headers[r][commit_min[r] + 1])
               /\ ~AtPipelineHead(r) \/ Bug("walk_takes_pipeline")

\* WalkExecute(r): the commit walk executes the next committed op from the journal.  The
\* primary and the backups use the same action (R5). If the state machine finishes an op
\* during a view change, the step counts once the replica is normal again.
\* Go: model/vsr WalkExecute; impl/vsr Replica.commitWalk, onExecuted.
WalkExecute(r) ==
  /\ Walkable(r)
  /\ commit_min' = [commit_min EXCEPT ![r] = @ + 1]
  /\ UNCHANGED <<status, view, merged, logVars, commit_max, pipeline, viewNetwork, answers,
                 bounds, acknowledged>>

\* PipelineExecute(p): Apache Iggy's second commit driver executes the head of the
\* pipeline.  In iggy#4294 the two drivers disagreed about which one owned an op.
\* Go: model/vsr PipelineExecute; impl/vsr has one driver only.
PipelineExecute(p) ==
  /\ ~Walk /\ status[p] = "normal"
  /\ AtPipelineHead(p) /\ commit_min[p] < commit_max[p]
  /\ commit_min' = [commit_min EXCEPT ![p] = @ + 1]
  /\ pipeline' = [pipeline EXCEPT ![p] = Tail(@)]
  /\ UNCHANGED <<status, view, merged, logVars, commit_max, viewNetwork, answers, bounds,
                 acknowledged>>

\* StallTruncate(r): r takes a stopped commit walk for a missing body and truncates its
\* log there.  Only mutants enable this action. A correct replica repairs a missing body
\* in place, and does not count a stop at the pipeline's head as a stall (R6).
\* Go: model/vsr StallTruncate; impl/vsr defects.go (mutants only).
StallTruncate(r) ==
  /\ Pending(r) /\ ~Walkable(r)
  /\ IF AtPipelineHead(r) THEN Bug("stall_is_pipeline") ELSE Bug("stall_truncates")
  /\ LET op == commit_min[r] + 1
         above == { headers[r][i] : i \in op..Len(headers[r]) }
     IN /\ headers' = [headers EXCEPT ![r] = SubSeq(@, 1, op - 1)]
        /\ bodies' = [bodies EXCEPT ![r] = @ \ above]
  /\ UNCHANGED <<status, view, merged, log_view, log_view_durable, commitVars, viewNetwork,
                 answers, bounds, acknowledged>>
=============================================================================
