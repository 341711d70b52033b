-------------------------------- MODULE Repair -------------------------------
(* Repair fetches the missing bodies of hollow ops from other replicas. VRR has no      *)
(* hollow ops; its closest mechanism is the state transfer of section 5.2.              *)
(*                                                                                      *)
(* A replica repairs until nothing is missing (R9), including uncommitted ops. In       *)
(* iggy#4075 repair stopped at the commit number. The backups could then never          *)
(* acknowledge the next op, and the group stalled forever (mutant narrow_repair). The   *)
(* rules "a stall never truncates" (R6), "retransmit until the view ends" (R10) and     *)
(* "repair before start" (R13) also apply here.                                         *)
EXTENDS Replica

\* The entry that r needs at op. A backup takes it from its log. A new primary takes it
\* from the merged log, which it repairs before it starts the view (R13).
Wanted(r, op) ==
  IF IsBackup(r) /\ op <= Len(headers[r]) THEN {headers[r][op]}
  ELSE IF merged[r] # <<>> /\ op <= Len(merged[r][1].log) /\ ~Bug("repair_only_when_normal")
  THEN {merged[r][1].log[op]}
  ELSE {}

\* A replica may fetch any missing body up to its head, in any order and at any time
\* (R9). Under LazyLogView a backup fetches them in op order, because a restart loses
\* every op above a hollow one.
RepairFrom(r, op, sources) ==
  /\ IsBackup(r) => /\ Bug("narrow_repair") => op <= commit_max[r]
                    /\ ~Bug("fill_is_duplicate")
                    /\ LazyLogView => \/ op = Contiguous(r) + 1
                                      \/ Bug("ack_over_hole")
  /\ \E e \in Wanted(r, op) :
       /\ ~Stored(r, e)
       /\ \E s \in sources : e \in bodies[s]
       /\ bodies' = [bodies EXCEPT ![r] = @ \cup {e}]
       /\ IF IsBackup(r) THEN SendPrepareOK(r, view[r], e) ELSE UNCHANGED prepare_oks
       /\ log_view_durable' =
            IF LazyLogView /\ IsBackup(r) /\ Entries(headers[r]) \subseteq bodies[r] \cup {e}
            THEN [log_view_durable EXCEPT ![r] = log_view[r]] ELSE log_view_durable
  /\ UNCHANGED <<status, view, merged, log_view, headers, commitVars, prepares, commits,
                 start_view_changes, do_view_changes, start_views, answers, bounds,
                 acknowledged>>

\* RepairPrepare(r, op): the body of op arrives from another replica.  The sender may
\* have crashed or changed view since. That is harmless, because a body never changes.
\* R8, class "fill".
\* Go: model/vsr RepairPrepare; impl/vsr Replica.onRepairPrepare, onPrepareStored.
RepairPrepare(r, op) == RepairFrom(r, op, Replicas \ {r})

\* The liveness properties count only running replicas as sources of repair.
LiveRepair(r) ==
  \E op \in Ops : RepairFrom(r, op, { s \in Replicas \ {r} : status[s] # "recovering" })
=============================================================================
