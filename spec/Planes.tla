------------------------------- MODULE Planes -------------------------------
(* The contract between the metadata group and a partition (R22): once a metadata     *)
(* operation is acknowledged, every later request to the partition sees it.           *)
(*                                                                                    *)
(* The two groups have separate logs, and each node routes requests with its own copy *)
(* of the metadata, which may lag. A node could therefore append to a deleted         *)
(* partition, or append a message that an acknowledged purge then deletes. Asking the *)
(* metadata group about every request would prevent that, at the price of a round.    *)
(*                                                                                    *)
(* Instead, a request carries a stamp: the metadata op that it was routed with. The   *)
(* partition's primary takes it only if the stamp has reached the primary's floor.    *)
(* A fence raises the floor before the metadata operation is acknowledged. It         *)
(* reaches either all nodes or, if one is silent, the present primary. A deleted      *)
(* partition has no primary to ask, so enough nodes must stop it permanently.         *)
(*                                                                                    *)
(* Abstractions:                                                                      *)
(*  - The metadata log has only committed ops: purges, and perhaps a final deletion.  *)
(*    A purge also stands for a revoked permission or membership, which needs the     *)
(*    stamp alone.                                                                    *)
(*  - A view change is one step. A deposed primary may believe that it still leads,   *)
(*    and a later view change may choose its log until a newer view commits an op.    *)
(*  - There is one request: a write, or a poll that the asked node answers from its   *)
(*    own files. Reads also wait for the writes that were taken under a lower floor,  *)
(*    which this module leaves out.                                                   *)
(*  - Other clients write all the time. So a poll that shows the partition as it is   *)
(*    now may show a write that began after the newest acknowledged metadata op.      *)
EXTENDS Naturals, FiniteSets

CONSTANTS N,          \* nodes, 0..N-1
          MaxOp,      \* length of the metadata log
          MaxView,    \* view changes of the partition
          MaxRestart, \* restarts of nodes
          Deletes,    \* BOOLEAN: the partition may be deleted
          Bugs        \* deliberate defects
BugNames ==
    { "request_before_purge",   \* R22: the partition carries out a purge at some later time
      "acknowledge_at_commit",  \* R22: an operation is acknowledged without a fence
      "fence_by_quorum",        \* R22: a fence waits for a quorum of nodes instead of all
      "stamp_unchecked",        \* R22: a primary ignores the stamp
      "new_primary_unchecked",  \* R22: a new primary serves with the floor that it has
      "fence_unanchored",       \* R22: a fence relies on a view that has committed nothing
      "deletion_not_durable",   \* R22: a node vouches for a deletion that a restart forgets
      "range_without_round",    \* R22: a deposed primary names the range of a poll
      "poll_beyond_range",      \* R22: the asked node returns all that it has executed
      "lost_purge_unknown" }    \* R22: a new primary repeats only the purges that it has executed
ASSUME /\ N \in 2..3 /\ MaxOp \in Nat /\ MaxView \in Nat /\ MaxRestart \in Nat
       /\ Deletes \in BOOLEAN /\ Bugs \subseteq BugNames

\* A cfg makes the request a poll with Polls = TRUE.
Polls == FALSE
\* A cfg gives the partition the policy replicated with Replicated = TRUE.
Replicated == FALSE

VARIABLES
  head,         \* number of committed metadata ops
  deletion,     \* the op that deletes the partition, or 0
  acknowledged, \* the highest metadata op that a client was told of
  executed,     \* [Nodes -> Nat]: the metadata op that the node has executed
  durable,      \* nodes whose metadata checkpoint covers the deletion
  floor,        \* [Nodes -> Nat]: the highest op that a fence or a new view has named
  primary,      \* the primary of the partition's newest view
  leading,      \* nodes that believe they are the primary
  confirmed,    \* those of them that have read the metadata's head since they began to lead
  eligible,     \* nodes whose uncommitted ops a view change may still choose
  purged,       \* number of purges that the partition has carried out
  told,         \* [Nodes -> Nat]: the highest op that the node has confirmed to a fence
  stopped,      \* nodes that have confirmed to a fence that they never run the partition again
  anchored,     \* the highest op that was fenced through the primary
  request,      \* [phase, stamp, at, due, purged]; the last two are ghosts
  views,        \* number of view changes so far
  restarts      \* number of restarts so far
metadata == <<head, deletion, acknowledged>>
nodes == <<executed, durable, restarts>>
group == <<primary, leading, eligible, views>>
fence == <<told, stopped, anchored>>
vars == <<metadata, nodes, floor, group, confirmed, purged, fence, request>>

Nodes == 0..N-1
Bug(b) == b \in Bugs
Max(a, b) == IF a > b THEN a ELSE b
\* The replication quorum of two or three nodes. So many stopped nodes leave none.
Replication == 2
Blocking == N - Replication + 1

Deleted(op) == deletion # 0 /\ deletion <= op
Purges(op) == IF Deleted(op) THEN deletion - 1 ELSE op
\* A node runs the partition until it has executed the deletion.
Running == { n \in Nodes : ~Deleted(executed[n]) }
CanCommit(n) ==
    n = primary /\ n \in leading /\ n \in Running /\ Cardinality(Running) >= Replication

\* due: what was acknowledged when a write began, or in the state that a poll shows.
\* purged: the purges before the request in the log.
NoRequest == [phase |-> "none", stamp |-> 0, at |-> 0, due |-> 0, purged |-> 0]

Init ==
    /\ head = 0 /\ deletion = 0 /\ acknowledged = 0
    /\ executed = [n \in Nodes |-> 0] /\ durable = {} /\ floor = [n \in Nodes |-> 0]
    /\ primary = 0 /\ leading = {0} /\ confirmed = {0} /\ eligible = {0} /\ purged = 0
    /\ told = [n \in Nodes |-> 0] /\ stopped = {} /\ anchored = 0
    /\ request = NoRequest /\ views = 0 /\ restarts = 0

-----------------------------------------------------------------------------
\* CommitPurge: the metadata commits a purge.
\* Go: internal/models/planes commitPurge; internal/broker/metadata Machine.purgeTopic.
CommitPurge ==
    /\ head < MaxOp /\ deletion = 0
    /\ head' = head + 1
    /\ UNCHANGED <<deletion, acknowledged, nodes, floor, group, confirmed, purged, fence, request>>

\* CommitDeletion: the metadata commits the deletion of the partition.
\* Go: internal/models/planes commitDeletion; internal/broker/metadata Machine.dropPartitions.
CommitDeletion ==
    /\ Deletes /\ head < MaxOp /\ deletion = 0
    /\ head' = head + 1 /\ deletion' = head + 1
    /\ UNCHANGED <<acknowledged, nodes, floor, group, confirmed, purged, fence, request>>

\* ExecuteMetadata(n): n executes the next metadata op.
\* Go: internal/models/planes executeMetadata; internal/broker Broker.revise.
ExecuteMetadata(n) ==
    /\ executed[n] < head
    /\ executed' = [executed EXCEPT ![n] = @ + 1]
    /\ UNCHANGED <<metadata, durable, restarts, floor, group, confirmed, purged, fence, request>>

\* CheckpointMetadata(n): n takes a checkpoint that covers the deletion.
\* Go: internal/models/planes checkpointMetadata; internal/runtime/replica Host.Cover.
CheckpointMetadata(n) ==
    /\ n \notin Running /\ n \notin durable
    /\ durable' = durable \cup {n}
    /\ UNCHANGED <<metadata, executed, restarts, floor, group, confirmed, purged, fence, request>>

\* RestartNode(n): n forgets its floor and its role, and executes the metadata again.
\* Go: internal/models/planes restartNode; internal/broker Broker.Start.
RestartNode(n) ==
    /\ restarts < MaxRestart /\ n \notin durable
    /\ restarts' = restarts + 1
    /\ executed' = [executed EXCEPT ![n] = 0] /\ floor' = [floor EXCEPT ![n] = 0]
    /\ leading' = leading \ {n} /\ confirmed' = confirmed \ {n}
    /\ UNCHANGED <<metadata, durable, primary, eligible, views, purged, fence, request>>

\* ChangeView(n): n becomes the primary. It keeps a request that it took in an earlier view only
\* if its log is still eligible.
\* Go: internal/models/planes changeView.
ChangeView(n) ==
    /\ views < MaxView /\ ~(n = primary /\ n \in leading)
    /\ n \in Running /\ Cardinality(Running) >= Replication
    /\ views' = views + 1 /\ primary' = n
    /\ leading' = leading \cup {n} /\ eligible' = eligible \cup {n}
    /\ confirmed' = IF Bug("new_primary_unchecked") THEN confirmed \cup {n} ELSE confirmed \ {n}
    /\ request' = IF request.phase = "taken" /\ request.at = n /\ n \notin eligible
                  THEN [request EXCEPT !.phase = "lost"] ELSE request
    /\ UNCHANGED <<metadata, nodes, floor, purged, fence>>

\* ConfirmFloor(n): a new primary reads the metadata's head before it serves. If a power loss can
\* have taken a purge from its log, it also carries out all purges up to that head.
\* Go: internal/models/planes confirmFloor; internal/broker Session.handleStale, Group.mayMissLostPurge.
ConfirmFloor(n) ==
    /\ n \in leading \ confirmed
    /\ Replicated => purged >= Purges(IF Bug("lost_purge_unknown") THEN executed[n] ELSE head)
    /\ confirmed' = confirmed \cup {n} /\ floor' = [floor EXCEPT ![n] = head]
    /\ UNCHANGED <<metadata, nodes, group, purged, fence, request>>

\* CommitOwnOp: the primary commits an op of its view: the next purge, if one is owed. No other
\* log is eligible from then on.
\* Go: internal/models/planes commitOwnOp; internal/broker Group.enforce.
CommitOwnOp ==
    /\ CanCommit(primary) /\ (purged < Purges(head) \/ eligible # {primary})
    /\ purged' = (IF purged < Purges(head) THEN purged + 1 ELSE purged)
    /\ eligible' = {primary}
    /\ UNCHANGED <<metadata, nodes, floor, primary, leading, views, confirmed, fence, request>>

-----------------------------------------------------------------------------
\* FenceNode(n): n raises its floor, and says whether it has stopped the partition permanently.
\* Go: internal/models/planes fenceNode; internal/broker Group.onFence.
FenceNode(n) ==
    /\ acknowledged < head
    /\ floor' = [floor EXCEPT ![n] = head] /\ told' = [told EXCEPT ![n] = head]
    /\ stopped' = IF n \in durable \/ (Bug("deletion_not_durable") /\ n \notin Running)
                  THEN stopped \cup {n} ELSE stopped
    /\ UNCHANGED <<metadata, nodes, group, confirmed, purged, anchored, request>>

\* FencePrimary: the present primary raises its floor, in a view that has committed an op.
\* Go: internal/models/planes fencePrimary; internal/broker Session.fencePartitions.
FencePrimary ==
    /\ acknowledged < head /\ deletion = 0
    /\ CanCommit(primary) /\ primary \in confirmed
    /\ eligible = {primary} \/ Bug("fence_unanchored")
    /\ floor' = [floor EXCEPT ![primary] = head] /\ anchored' = head
    /\ UNCHANGED <<metadata, nodes, group, confirmed, purged, told, stopped, request>>

\* AcknowledgeOp: a client is told of the next metadata op, once that op is fenced.
\* Go: internal/models/planes acknowledgeOp; internal/broker Session.fence.
AcknowledgeOp ==
    LET op == acknowledged + 1
        enough == IF Bug("fence_by_quorum") THEN Replication ELSE N
    IN /\ op <= head
       /\ \/ Cardinality({ n \in Nodes : told[n] >= op }) >= enough
          \/ anchored >= op
          \/ Cardinality(stopped) >= Blocking
          \/ Bug("acknowledge_at_commit")
       /\ acknowledged' = op
       /\ UNCHANGED <<head, deletion, nodes, floor, group, confirmed, purged, fence, request>>

-----------------------------------------------------------------------------
\* RouteRequest(n): n stamps a client's request, after the purges that n knows of are carried out.
\* Go: internal/models/planes routeRequest; internal/broker Session.locate.
RouteRequest(n) ==
    /\ request.phase = "none" /\ n \in Running /\ executed[n] >= floor[n]
    /\ purged >= executed[n] \/ Bug("request_before_purge")
    /\ request' = [NoRequest EXCEPT !.phase = "routed", !.stamp = executed[n],
                                    !.due = acknowledged, !.purged = purged]
    /\ UNCHANGED <<metadata, nodes, floor, group, confirmed, purged, fence>>

\* TakeRequest(n): a node that believes it leads puts the request into its log.
\* Go: internal/models/planes takeRequest; internal/broker Group.admit.
Admits(n) ==
    /\ request.phase = "routed" /\ n \in confirmed /\ n \in Running
    /\ request.stamp >= Max(floor[n], executed[n]) \/ Bug("stamp_unchecked")
TakeRequest(n) ==
    /\ ~Polls /\ Admits(n)
    /\ request' = [request EXCEPT !.phase = "taken", !.at = n, !.purged = purged]
    /\ UNCHANGED <<metadata, nodes, floor, group, confirmed, purged, fence>>

\* CommitRequest: the request commits.
\* Go: internal/models/planes commitRequest.
CommitRequest ==
    /\ request.phase = "taken" /\ CanCommit(request.at)
    /\ request' = [request EXCEPT !.phase = "done"]
    /\ UNCHANGED <<metadata, nodes, floor, group, confirmed, purged, fence>>

\* NameRange(n): after a round (R19), the primary names the offsets that the poll returns.
\* Go: internal/models/planes nameRange; internal/broker Group.nameRange.
NameRange(n) ==
    /\ Polls /\ Admits(n)
    /\ CanCommit(n) \/ Bug("range_without_round")
    /\ request' = [request EXCEPT !.phase = "ranged", !.due = acknowledged, !.purged = purged]
    /\ UNCHANGED <<metadata, nodes, floor, group, confirmed, purged, fence>>

\* ReadRange: the asked node reads those messages from its own files. It may have executed later
\* writes, and may have missed the fence that came before them.
\* Go: internal/models/planes readRange; internal/broker Session.readRange.
ReadRange ==
    /\ request.phase = "ranged"
    /\ request' = [request EXCEPT !.phase = "done",
                                  !.due = IF Bug("poll_beyond_range") THEN acknowledged ELSE @]
    /\ UNCHANGED <<metadata, nodes, floor, group, confirmed, purged, fence>>

\* LosePurge: a power loss takes the last purge, and what follows it, from every log that a view
\* change may choose. Those nodes no longer lead. A request that is routed stays on its way.
\* Go: internal/models/planes losePurge.
LosePurge ==
    /\ Replicated /\ purged > 0 /\ purged' = purged - 1
    /\ leading' = leading \ eligible /\ confirmed' = confirmed \ eligible
    /\ request' = IF request.phase = "taken" /\ request.purged = purged
                  THEN [request EXCEPT !.phase = "lost"] ELSE request
    /\ UNCHANGED <<metadata, nodes, floor, primary, eligible, views, fence>>

Next ==
    \/ CommitPurge
    \/ CommitDeletion
    \/ \E n \in Nodes : ExecuteMetadata(n)
    \/ \E n \in Nodes : CheckpointMetadata(n)
    \/ \E n \in Nodes : RestartNode(n)
    \/ \E n \in Nodes : ChangeView(n)
    \/ \E n \in Nodes : ConfirmFloor(n)
    \/ CommitOwnOp
    \/ \E n \in Nodes : FenceNode(n)
    \/ FencePrimary
    \/ AcknowledgeOp
    \/ \E n \in Nodes : RouteRequest(n)
    \/ \E n \in Nodes : TakeRequest(n)
    \/ CommitRequest
    \/ \E n \in Nodes : NameRange(n)
    \/ ReadRange
    \/ LosePurge
Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* SeesAcknowledged, R22: a request that commits was routed with every metadata op that was
\* acknowledged before it began. Mutants acknowledge_at_commit, fence_by_quorum, stamp_unchecked,
\* new_primary_unchecked, fence_unanchored and deletion_not_durable break it. A poll was routed
\* with every op that precedes a write which it shows. Mutants range_without_round and
\* poll_beyond_range break that.
SeesAcknowledged == request.phase = "done" => request.stamp >= request.due

\* PurgeComesFirst, R22: in the partition's log, a request follows every purge that was
\* acknowledged before it began. Mutants request_before_purge and lost_purge_unknown break it.
PurgeComesFirst == request.phase = "done" => request.purged >= Purges(request.due)
=============================================================================
