------------------------------ MODULE VSRLiveProof ------------------------------
(* Proves Executes, Starts and Recovers of module VSRLive. It extends the safety  *)
(* proof, and holds for all constants in that proof's Scope.                      *)
EXTENDS VSRProof, VSRLive

\* The invariant gains what safety did not need: each message that progress depends on was sent.

\* Each op number is in Ops, over which the fair actions range.
FewOps ==
  /\ 0 <= requests /\ requests <= MaxRequest
  /\ \A v \in Views : Len(view_log[v]) <= requests
  /\ \A p \in Replicas : Waiting(p) => Len(MergedLog(p)) <= requests

PreparesSent ==
  \A p \in Replicas : IsPrimary(p) =>
    \A i \in start_head[view[p]] + 1..Len(view_log[view[p]]) :
      view_log[view[p]][i] \in prepares[view[p]]

CommitsSent ==
  \A p \in Replicas : IsPrimary(p) =>
    /\ commits[view[p]] = commit_max[p]
    /\ \A m \in start_views[view[p]] : m.commit <= commit_max[p]
    /\ \A r \in Replicas : \A m \in answers[r] : m.view = view[p] => m.commit <= commit_max[p]

AcksSent ==
  \A p, r \in Replicas : IsPrimary(p) /\ Follows(r, view[p]) /\ r # p =>
    \A i \in commit_max[p] + 1..Len(headers[r]) :
      headers[r][i] \in bodies[r] => <<r, headers[r][i]>> \in prepare_oks[view[p]]

ChangesSent ==
  /\ \A v \in Views : start_view_changes[v] \subseteq Replicas
  /\ \A r \in Replicas : status[r] = "view_change" => r \in start_view_changes[view[r]]

StartSent == \A p \in Replicas : IsPrimary(p) /\ view[p] > 0 => start_views[view[p]] # {}

MergedFromVote ==
  \A v \in Views :
    LET p == Primary(v)
    IN Waiting(p) /\ view[p] = v =>
         \E m \in do_view_changes[v] :
           /\ Len(MergedLog(p)) <= Len(m.log)
           /\ \A i \in 1..Len(MergedLog(p)) : MergedLog(p)[i] = m.log[i]

ProofInductive == /\ Inductive /\ FewOps /\ PreparesSent /\ CommitsSent /\ AcksSent
                  /\ ChangesSent /\ StartSent /\ MergedFromVote

FewOpsUses == Roles
FewOpsUsesInMergeVotes == VotesAreCopies /\ "Decided"
PreparesSentUses == Roles /\ AnswersAreCopies
PreparesSentUsesInClientRequest == LogsAreCopies /\ UnstoredIsTheRest
CommitsSentUses == Roles /\ AnswersAreCopies
CommitsSentUsesInBecomePrimary == StartsOnce /\ StartViewsAreCopies
AcksSentUses == Roles /\ AnswersAreCopies /\ CommitsSent
AcksSentUsesInPrimaryStore == UnstoredIsTheRest
AcksSentUsesInBecomePrimary == StartsOnce /\ LogsAreCopies
ChangesSentUses == Roles /\ AnswersAreCopies
StartSentUses == Roles /\ AnswersAreCopies
MergedFromVoteUses == Roles
MergedFromVoteUsesInMergeVotes == "Decided"

---------------------------------------------------------------------------------
\* Executes. The rank is the work that each member has left before it can execute op k. An op
\* above k adds to no part of it, so new requests cannot delay op k forever.

Hollow(r) == { i \in 1..Len(headers[r]) : headers[r][i] \notin bodies[r] }
Whole(r, k) == k <= Len(headers[r]) /\ \A i \in Hollow(r) : i > k

ExecutesRank(Q, v, k) ==
  [r \in Q |-> <<k - Len(headers[r]), Hollow(r), k - commit_max[r], k - commit_min[r]>>]
ExecutesDuePrimaryStore(Q, v, k, r) == r = Primary(v) /\ Len(headers[r]) < k
ExecutesDueReceivePrepare(Q, v, k, r) == r # Primary(v) /\ Len(headers[r]) < k
ExecutesDueLiveRepair(Q, v, k, r) == Whole(Primary(v), k) /\ \E i \in Hollow(r) : i <= k
ExecutesDuePrimaryCommit(Q, v, k, r) ==
  r = Primary(v) /\ commit_max[r] < k /\ \A s \in Q : Whole(s, k)
ExecutesDueReceiveCommit(Q, v, k, r) == commit_max[r] < k /\ k <= commit_max[Primary(v)]
ExecutesDueWalkExecute(Q, v, k, r) == commit_min[r] < k /\ k <= commit_max[r] /\ Whole(r, k)
ExecutesWitnessReceivePrepare(Q, v, k, r) == [e |-> view_log[v][Len(headers[r]) + 1]]
ExecutesWitnessReceiveCommit(Q, v, k, r) == [k |-> k]

\* The part of PrimaryHasAll that each step needs.
PreparedIsLogged ==
  \A p \in Replicas : IsPrimary(p) =>
    /\ commit_max[p] + Len(pipeline[p]) = Len(view_log[view[p]])
    /\ \A i \in 1..Len(headers[p]) : headers[p][i] \in bodies[p]
PreparedIsLoggedUses == PrimaryHasAll

ExecutesUses == Roles /\ AnswersAreCopies /\ PreparedIsLogged
ExecutesUsesInPrimaryStore == UnstoredIsTheRest
ExecutesUsesInReceivePrepare == Numbered /\ LogsAreCopies /\ PreparesSent
ExecutesUsesInLiveRepair == LogsAreCopies
ExecutesUsesInPrimaryCommit == LargerSetsCountMore /\ LogsAreCopies /\ AcksSent
ExecutesUsesInReceiveCommit == CommitsSent
ExecutesUsesInWalkExecute == Numbered /\ LogsAreCopies /\ PrimaryHasAll
ExecutesDefinedUses == Roles

---------------------------------------------------------------------------------
\* Starts. The rank has the members that are still in the view change, then the missing votes,
\* and then the primary's own work.

Voted(r, v) == \E m \in do_view_changes[v] : m.replica = r
Missing(p) == IF Waiting(p) THEN { i \in 1..Len(MergedLog(p)) : MergedLog(p)[i] \notin bodies[p] }
              ELSE {}
Changes(r, v) == status[r] = "view_change" /\ view[r] = v
Voting(p, v) == [r \in Replicas |-> <<view[r] < v, Changes(p, v) /\ Changes(r, v) /\ ~Voted(r, v)>>]

\* A second merge may lengthen the merged log, so the rank counts the bodies of all votes. Such a
\* merge can only follow a new vote or a new body.
Offered(v) == UNION { Entries(m.log) : m \in do_view_changes[v] }
Outdated(p) == Waiting(p) /\ merged[p][1] # Decided(do_view_changes[view[p]], bodies[p])
Preparing(p) == <<~Waiting(p), Offered(view[p]) \ bodies[p], Outdated(p)>>

MergedIsOffered ==
  \A p \in Replicas : Waiting(p) =>
    \A i \in 1..Len(MergedLog(p)) : MergedLog(p)[i] \in Offered(view[p])
MergedIsOfferedUses == Roles /\ MergedFromVote /\ "Offered"

\* The solver does not find by itself that sets with the same members are equal.
SameVotes ==
  \A p \in Replicas : \A D \in SUBSET do_view_changes[view[p]] :
    Waiting(p) /\ do_view_changes[view[p]] \subseteq D =>
      /\ D = do_view_changes[view[p]]
      /\ D = do_view_changes[view[p]] =>
           Decided(D, bodies[p]) = Decided(do_view_changes[view[p]], bodies[p])
SameVotesUses == Shapes

StartsRank(Q, v) == <<{ r \in Q : Changes(r, v) }, Voting(Primary(v), v), Preparing(Primary(v))>>
StartsDueSendDoViewChange(Q, v, r) == Changes(Primary(v), v) /\ ~Voted(r, v)
StartsDueFirstMerge(Q, v, r) ==
  r = Primary(v) /\ Changes(r, v) /\ ~Waiting(r) /\ \A s \in Q : Voted(s, v)
StartsDueLiveRepair(Q, v, r) == r = Primary(v) /\ Missing(r) # {}
StartsDueBecomePrimary(Q, v, r) == r = Primary(v) /\ Waiting(r) /\ Missing(r) = {}
StartsDueReceiveStartView(Q, v, r) == Follows(Primary(v), v) /\ Changes(r, v)
StartsWitnessFirstMerge(Q, v, r) == [S |-> Q]
StartsWitnessReceiveStartView(Q, v, r) == [v |-> v]

StartsUses == Roles /\ AnswersAreCopies /\ "Voted" /\ "Offered"
StartsUsesInSendDoViewChange == LargerSetsCountMore /\ StartsOnce /\ LogsAreCopies /\ ChangesSent
StartsUsesInLiveRepair == FewOps /\ MergedIsOffered
StartsUsesInReceiveStartView == StartSent
StartsUsesInMergeVotes == SameVotes
StartsUsesInRepairPrepare == MergedIsOffered
StartsUsesInPrimaryStore == UnstoredIsTheRest
StartsDefinedUses == Roles /\ MergedFromVote

---------------------------------------------------------------------------------
\* Recovers. The primary may answer only when it has stored each op that r acknowledged before
\* its crash (R23). A recovering replica acknowledges no more, so new requests add nothing.

Backlog(p, r, v) ==
  UNION { Len(headers[p]) + 1..x[2].op : x \in { y \in prepare_oks[v] : y[1] = r } }

RecoversRank(p, r, v) == <<answers[r] = {}, Backlog(p, r, v)>>
RecoversDuePrimaryStore(p, r, v) == Backlog(p, r, v) # {}
RecoversDueAnswerProbe(p, r, v) == Backlog(p, r, v) = {} /\ answers[r] = {}
RecoversDueRecover(p, r, v) == answers[r] # {}

RecoversUses == Roles /\ AnswersAreCopies
RecoversUsesInPrimaryStore == UnstoredIsTheRest /\ PrepareOKsTrue
RecoversUsesInAnswerProbe == Numbered /\ UnstoredIsTheRest /\ "Unstored"
RecoversDefinedUses == Roles

---------------------------------------------------------------------------------
ProofNamed == Named \cup {"Voted", "Offered"}
ProofLemmas == Lemmas /\ PreparedIsLogged /\ MergedIsOffered /\ SameVotes
Liveness == Executes /\ Starts /\ Recovers
=================================================================================
