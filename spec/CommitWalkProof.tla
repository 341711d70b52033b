---------------------------- MODULE CommitWalkProof ----------------------------
(* Proves Walks of module VSRLive for Apache Iggy's two commit drivers, which    *)
(* VSRProof leaves out. The mutant stall_is_pipeline, iggy#4294, fails it.       *)
EXTENDS VSRLive, Integers

Scope == /\ N \in Nat \ {0} /\ MaxRequest \in Nat /\ MaxView \in Nat /\ MaxCrash \in Nat
         /\ CommitDrivers = "walk_and_pipeline" /\ LazyLogView = FALSE
         /\ MergeAgain \in BOOLEAN /\ Bugs = {}

Logs == Seq([op : Int, view : Int, request : Int])
Sets == SUBSET [op : Int, view : Int, request : Int]
Each(S) == [Replicas -> S]
Shapes ==
  /\ status \in Each({"normal", "view_change", "recovering"}) /\ view \in Each(Views)
  /\ log_view \in Each(Int) /\ log_view_durable \in Each(Int)
  /\ headers \in Each(Logs) /\ bodies \in Each(Sets) /\ pipeline \in Each(Logs)
  /\ commit_min \in Each(Nat) /\ commit_max \in Each(Nat)
  /\ merged \in Each(Seq([log : Logs, commit : Nat]))
  /\ answers \in Each(SUBSET [view : Views, log : Logs, commit : Nat])
  /\ prepares \in [Views -> Sets] /\ commits \in [Views -> Int]
  /\ prepare_oks \in [Views -> SUBSET (Int \X [op : Int, view : Int, request : Int])]
  /\ start_view_changes \in [Views -> SUBSET Int]
  /\ do_view_changes \in [Views -> SUBSET [replica : Int, log_view : Int, commit : Nat,
                                           log : Logs, present : Sets]]
  /\ start_views \in [Views -> SUBSET [log : Logs, commit : Nat]]
  /\ requests \in Int /\ restarts \in Int /\ acknowledged \in Logs

OnlyElectWaits == \A r \in Replicas : merged[r] # <<>> => status[r] = "view_change"
Inductive == Shapes /\ OnlyElectWaits
Safety == OnlyElectWaits

--------------------------------------------------------------------------------
Liveness == Walks

WalksRank(r, v, k) == k - commit_min[r]
WalksDueWalkExecute(r, v, k) == ~AtPipelineHead(r)
WalksDuePipelineExecute(r, v, k) == AtPipelineHead(r)
================================================================================
