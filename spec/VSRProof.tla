------------------------------- MODULE VSRProof -------------------------------
(* An inductive invariant of VSR. It shows that Agreement, CommitAgree and       *)
(* AckedDurable hold for any number of replicas, views, requests and restarts.   *)
(* `viewstamp prove VSR` checks it, and docs/internals/proofs.md explains        *)
(* the argument. docs/specs/proof-modules.md describes the parts of a proof.     *)
EXTENDS VSR, SetFacts, Integers

\* The server has one commit walk, durable headers and the early prepare. The proof does not
\* use the ASSUME of module Replica, which limits N for the model checkers.
Scope == /\ N \in Nat \ {0} /\ MaxRequest \in Nat /\ MaxView \in Nat /\ MaxCrash \in Nat
         /\ CommitDrivers = "walk" /\ LazyLogView = FALSE
         /\ EarlyPrepare \in BOOLEAN /\ MergeAgain \in BOOLEAN /\ Bugs = {}

\* VSR discards old messages, so the proof keeps a history. No action of VSR reads it.
VARIABLES started,    \* The views that have started.
          start_head, \* The length of the log with which each view started.
          view_log,   \* That log, and each prepare that the view's primary has sent since.
          decided     \* For each acknowledged op: the lowest view that has committed it, and
                      \* the replicas whose copies that commit counted.

HistoryInit ==
  /\ started = {0} /\ start_head = [v \in Views |-> 0] /\ view_log = [v \in Views |-> <<>>]
  /\ decided = <<>>

HistoryOfClientRequest(p) ==
  view_log' = [view_log EXCEPT ![view[p]] =
                 Append(@, [op |-> Len(@) + 1, view |-> view[p], request |-> requests + 1])]

HistoryOfBecomePrimary(p) ==
  /\ started' = started \cup {view[p]}
  /\ start_head' = [start_head EXCEPT ![view[p]] = Len(merged[p][1].log)]
  /\ view_log' = [view_log EXCEPT ![view[p]] = merged[p][1].log]

HistoryOfPrimaryCommit(p) ==
  decided' =
    LET op == commit_max[p] + 1
        by == {p} \cup { r \in Replicas : <<r, headers[p][op]>> \in prepare_oks[view[p]] }
        decision == [view |-> view[p], by |-> by]
    IN IF op > Len(decided) THEN Append(decided, decision)
       ELSE IF view[p] < decided[op].view THEN [decided EXCEPT ![op] = decision]
       ELSE decided

AnyEntry == [op : Int, view : Int, request : Int]
Log == Seq(AnyEntry)
Shapes ==
  /\ status \in [Replicas -> {"normal", "view_change", "recovering"}]
  /\ view \in [Replicas -> Views] /\ log_view \in [Replicas -> Views]
  /\ log_view_durable \in [Replicas -> Int]
  /\ headers \in [Replicas -> Log] /\ bodies \in [Replicas -> SUBSET AnyEntry]
  /\ commit_min \in [Replicas -> Nat] /\ commit_max \in [Replicas -> Nat]
  /\ pipeline \in [Replicas -> Log] /\ merged \in [Replicas -> Seq([log : Log, commit : Nat])]
  /\ prepares \in [Views -> SUBSET AnyEntry]
  /\ prepare_oks \in [Views -> SUBSET (Replicas \X AnyEntry)]
  /\ commits \in [Views -> Int] /\ start_view_changes \in [Views -> SUBSET Int]
  /\ do_view_changes \in [Views -> SUBSET [replica : Replicas, log_view : Views, commit : Nat,
                                           log : Log, present : SUBSET AnyEntry]]
  /\ start_views \in [Views -> SUBSET [log : Log, commit : Nat]]
  /\ answers \in [Replicas -> SUBSET [view : Views, log : Log, commit : Nat]]
  /\ requests \in Int /\ restarts \in Int /\ acknowledged \in Log
  /\ started \in SUBSET Views /\ start_head \in [Views -> Nat] /\ view_log \in [Views -> Log]
  /\ decided \in Seq([view : Views, by : SUBSET Replicas])

QuorumsOverlap == Overlap(Replicas)
LargerSetsCountMore == Monotone(Replicas)
Axioms == QuorumsOverlap /\ LargerSetsCountMore

-----------------------------------------------------------------------------
Waiting(p) == merged[p] # <<>>
MergedLog(p) == merged[p][1].log
Leads(p, v) == IsPrimary(p) /\ view[p] = v

\* Log h is the log of view v, as it was at the start or later.
CopyOf(h, v) == /\ v \in started /\ start_head[v] <= Len(h) /\ Len(h) <= Len(view_log[v])
                /\ \A i \in 1..Len(h) : h[i] = view_log[v][i]

\* Entry e is in the log of view v.
InView(e, v) == v \in started /\ e.op \in 1..Len(view_log[v]) /\ view_log[v][e.op] = e

\* Log h has op i of view v.
Has(h, v, i) == i \in 1..Len(h) /\ i <= Len(view_log[v]) /\ h[i] = view_log[v][i]

DecidedIn(v, i) == i \in 1..Len(decided) /\ decided[i].view = v

\* Ops up to n have committed in view v or earlier.
Known(n, v) == n <= 0 \/ (n <= Len(decided) /\ decided[n].view <= v)

\* A commit of op i in view v has counted r's copy, or still can.
Acked(r, v, i) == \/ \E x \in prepare_oks[v] : x[1] = r /\ x[2].op = i
                  \/ DecidedIn(v, i) /\ r \in decided[i].by

\* No member of some replication quorum has left view v without acknowledging op i.
MayCommit(v, i) ==
  \E Q \in SUBSET Replicas :
    Cardinality(Q) >= ReplicationQuorum /\ \A r \in Q : view[r] <= v \/ Acked(r, v, i)

\* Op i has committed in view v, or still can. A primary commits in order, so one op that
\* cannot commit rules out those above it, even if a quorum has acknowledged them.
Protected(v, i) ==
  LET p == Primary(v)
  IN \/ DecidedIn(v, i)
     \/ /\ Leads(p, v) /\ commit_max[p] < i
        /\ MayCommit(v, i) /\ \A j \in commit_max[p] + 1..i : MayCommit(v, j)
     \/ v \notin started /\ i >= 1 /\ MayCommit(v, i)

Named == {"Acked", "MayCommit", "Protected", "Unstored", "Decided"}

-----------------------------------------------------------------------------
\* The invariant.

Roles ==
  \A r \in Replicas :
    /\ log_view[r] <= view[r] /\ (status[r] = "normal" => log_view[r] = view[r])
    /\ status[r] = "view_change" => log_view[r] < view[r]
    /\ status[r] = "recovering" => commit_min[r] = 0
    /\ Waiting(r) => status[r] = "view_change" /\ Primary(view[r]) = r
    /\ ~IsPrimary(r) => pipeline[r] = <<>>
    /\ commit_min[r] <= commit_max[r]

\* A view starts once, because its primary's log view is durable (R1, R2).
StartsOnce == \A v \in started : v <= log_view[Primary(v)] /\ start_head[v] <= Len(view_log[v])

Numbered ==
  /\ \A v \in Views : \A i \in 1..Len(view_log[v]) : view_log[v][i].op = i
  /\ \A p \in Replicas : Waiting(p) => \A i \in 1..Len(MergedLog(p)) : MergedLog(p)[i].op = i

\* Each log is a prefix of the log of its log view.
LogsAreCopies == \A r \in Replicas : CopyOf(headers[r], log_view[r])

\* A primary's pipeline has the rest of its view's log, including what it is still writing.
PrimaryHasAll ==
  \A p \in Replicas : IsPrimary(p) =>
    LET log == view_log[view[p]]
    IN /\ commit_max[p] <= Len(headers[p])
       /\ ~EarlyPrepare => Len(headers[p]) = Len(log)
       /\ \A i \in 1..Len(headers[p]) : headers[p][i] \in bodies[p]
       /\ Len(pipeline[p]) = Len(log) - commit_max[p]
       /\ \A k \in 1..Len(pipeline[p]) : pipeline[p][k] = log[commit_max[p] + k]

\* Each message agrees with the log of its view.
PreparesTrue == \A v \in Views : \A e \in prepares[v] : InView(e, v)
PrepareOKsTrue ==
  \A v \in Views : \A x \in prepare_oks[v] : InView(x[2], v) /\ v <= log_view[x[1]]
VotesAreCopies ==
  \A v \in Views : \A m \in do_view_changes[v] :
    CopyOf(m.log, m.log_view) /\ m.log_view < v /\ v <= view[m.replica]
StartViewsAreCopies == \A v \in Views : \A m \in start_views[v] : CopyOf(m.log, v)
AnswersAreCopies ==
  \A r \in Replicas : \A m \in answers[r] :
    /\ CopyOf(m.log, m.view) /\ status[r] = "recovering"
    /\ view[r] <= m.view /\ Primary(m.view) # r

\* A replication quorum stands behind each op that a client was told of.
DecisionsTrue ==
  /\ Len(decided) = Len(acknowledged)
  /\ \A i \in 1..Len(decided) :
       LET v == decided[i].view
       IN /\ v \in started /\ Has(acknowledged, v, i)
          /\ Cardinality(decided[i].by) >= ReplicationQuorum
          /\ \A r \in decided[i].by : v <= log_view[r]
          /\ Leads(Primary(v), v) => i <= commit_max[Primary(v)]
DecisionsInOrder == \A i, j \in 1..Len(decided) : i <= j => decided[i].view <= decided[j].view

\* No commit number runs ahead of the commits.
CommitNumbersTrue ==
  /\ \A r \in Replicas : /\ Known(commit_max[r], log_view[r])
                         /\ Waiting(r) => Known(merged[r][1].commit, view[r] - 1)
                         /\ \A m \in answers[r] : Known(m.commit, m.view)
  /\ \A v \in Views : /\ Known(commits[v], v)
                      /\ \A m \in start_views[v] : Known(m.commit, v)
                      /\ \A m \in do_view_changes[v] : Known(m.commit, m.log_view)

\* The answer to a probe has each op that the recovering replica acknowledged in that view
\* (R4, R23).
AnswersCover ==
  \A r \in Replicas : \A m \in answers[r], i \in Int : Acked(r, m.view, i) => i <= Len(m.log)

\* A replica keeps the header and the body of each protected op that it has acknowledged.
LogsKeep ==
  \A r \in Replicas, v \in Views, i \in Int :
    Acked(r, v, i) /\ Protected(v, i) => Has(headers[r], v, i) /\ headers[r][i] \in bodies[r]

\* So its later votes have the op, and prove its body.
VotesKeep ==
  \A w \in Views : \A m \in do_view_changes[w], v \in Views, i \in Int :
    Acked(m.replica, v, i) /\ v < w =>
      /\ v <= m.log_view
      /\ Protected(v, i) => Has(m.log, v, i) /\ m.log[i] \in m.present

\* The merge rule: a merged log agrees with each protected op, and is not cut just below one.
MergeKeeps ==
  \A p \in Replicas, v \in Views, i \in Int :
    Protected(v, i) /\ Waiting(p) /\ v < view[p] =>
      /\ v \in started /\ i <= Len(view_log[v])
      /\ i > Len(MergedLog(p)) + 1 \/ Has(MergedLog(p), v, i)

\* Each view starts with the protected ops of earlier views.
StartsKeep ==
  \A w \in started, v \in Views, i \in Int :
    Protected(v, i) /\ v < w => v \in started /\ i <= start_head[w] /\ Has(view_log[w], v, i)

\* A replica still has the ops that it has executed.
Executed ==
  \A r \in Replicas :
    /\ commit_min[r] <= Len(headers[r])
    /\ \A i \in 1..commit_min[r] : headers[r][i] \in bodies[r]

Inductive ==
  /\ Shapes /\ Roles /\ StartsOnce /\ Numbered /\ LogsAreCopies /\ PrimaryHasAll
  /\ PreparesTrue /\ PrepareOKsTrue /\ VotesAreCopies /\ StartViewsAreCopies /\ AnswersAreCopies
  /\ DecisionsTrue /\ DecisionsInOrder /\ CommitNumbersTrue
  /\ AnswersCover /\ LogsKeep /\ VotesKeep /\ MergeKeeps /\ StartsKeep /\ Executed

Safety == CommitAgree /\ Agreement /\ AckedDurable

-----------------------------------------------------------------------------
\* Lemmas follow from Inductive, and StepLemmas from Inductive and a step.

UnstoredIsTheRest ==
  \A p \in Replicas :
    /\ Len(Unstored(p)) = IF IsPrimary(p) THEN Len(view_log[view[p]]) - Len(headers[p]) ELSE 0
    /\ IsPrimary(p) => \A i \in Len(headers[p]) + 1..Len(view_log[view[p]]) :
                         view_log[view[p]][i] = Unstored(p)[i - Len(headers[p])]

AckedInView ==
  \A r \in Replicas, v \in Views, i \in Int :
    Acked(r, v, i) => v \in started /\ v <= log_view[r] /\ i \in 1..Len(view_log[v])

DecisionsProtected == \A i \in 1..Len(decided) : Protected(decided[i].view, i)

DecidersAcked == \A i \in 1..Len(decided) : \A r \in decided[i].by : Acked(r, decided[i].view, i)

ProtectedMayCommit == \A v \in Views, i \in Int : Protected(v, i) => i >= 1 /\ MayCommit(v, i)

\* The only place where the sizes of the quorums matter.
QuorumsMeet ==
  \A v \in Views, i \in Int, S \in SUBSET Replicas :
    MayCommit(v, i) /\ Cardinality(S) >= ViewChangeQuorum =>
      \E r \in S : view[r] <= v \/ Acked(r, v, i)

CutBelowProtected ==
  \A p \in Replicas, v \in started, i \in Int :
    Protected(v, i) /\ Waiting(p) =>
      LET cut == Len(MergedLog(p)) + 1 IN cut <= i => Known(cut, v) \/ Protected(v, cut)

\* The op after a merged log's end would be protected too, so the log reaches op i.
MergedHas ==
  \A p \in Replicas, v \in Views, i \in Int :
    Protected(v, i) /\ Waiting(p) /\ v < view[p] => v \in started /\ Has(MergedLog(p), v, i)

ViewsHaveDecisions ==
  \A v \in started, i \in 1..Len(decided) :
    decided[i].view <= v => Has(acknowledged, v, i) /\ (decided[i].view < v => i <= start_head[v])

Lemmas ==
  /\ UnstoredIsTheRest /\ AckedInView /\ DecisionsProtected /\ DecidersAcked /\ ProtectedMayCommit
  /\ QuorumsMeet /\ CutBelowProtected /\ MergedHas /\ ViewsHaveDecisions

\* A replica acknowledges only in its current view, and only what it holds.
NoLateAck ==
  \A r \in Replicas, v \in Views, i \in Int :
    Acked(r, v, i)' /\ ~Acked(r, v, i) =>
      /\ view[r] <= v /\ view'[r] = v /\ status'[r] = "normal" /\ v \in started
      /\ Has(headers'[r], v, i) /\ view_log[v][i] \in bodies'[r]
NoNewChance == \A v \in Views, i \in Int : MayCommit(v, i)' => MayCommit(v, i)
\* No step protects an op that was not protected before.
NoNewProtection == \A v \in Views, i \in Int : Protected(v, i)' => Protected(v, i)
DecisionsWereProtected == \A i \in 1..Len(decided') : Protected(decided'[i].view, i)
StepLemmas == NoLateAck /\ NoNewChance /\ NoNewProtection /\ DecisionsWereProtected

-----------------------------------------------------------------------------
\* What the proof of each conjunct and lemma uses.

ShapesUses == Roles
ShapesUsesInPrimaryCommit == PrimaryHasAll
RolesUses == UnstoredIsTheRest /\ AnswersAreCopies
StartsOnceUses == Roles /\ AnswersAreCopies
NumberedUses == Roles
NumberedUsesInMergeVotes == VotesAreCopies /\ "Decided"
LogsAreCopiesUses ==
  /\ Roles /\ StartsOnce /\ UnstoredIsTheRest /\ PreparesTrue /\ StartViewsAreCopies
  /\ AnswersAreCopies
LogsAreCopiesUsesInClientRequest == PrimaryHasAll
PrimaryHasAllUses == Roles /\ LogsAreCopies /\ UnstoredIsTheRest /\ AnswersAreCopies
PrimaryHasAllUsesInPrimaryCommit == Numbered
PrimaryHasAllUsesInBecomePrimary == CommitNumbersTrue /\ DecisionsProtected /\ MergedHas
PreparesTrueUses == Roles /\ StartsOnce
PreparesTrueUsesInClientRequest == LogsAreCopies /\ UnstoredIsTheRest
PrepareOKsTrueUses ==
  /\ Roles /\ StartsOnce /\ Numbered /\ LogsAreCopies /\ PreparesTrue /\ StartViewsAreCopies
  /\ AnswersAreCopies
VotesAreCopiesUses == Roles /\ StartsOnce /\ LogsAreCopies /\ AnswersAreCopies
StartViewsAreCopiesUses == Roles /\ StartsOnce
AnswersAreCopiesUses == Roles /\ StartsOnce /\ LogsAreCopies
DecisionsTrueUses == Roles /\ AnswersAreCopies
DecisionsTrueUsesInBecomePrimary == StartsOnce
ShapesUsesInMergeVotes == "Decided"
DecisionsTrueUsesInPrimaryCommit ==
  /\ LogsAreCopies /\ PrepareOKsTrue /\ CommitNumbersTrue /\ StartsKeep
  /\ DecisionsWereProtected
DecisionsInOrderUses == Roles /\ CommitNumbersTrue
CommitNumbersTrueUses == Roles /\ AnswersAreCopies /\ DecisionsInOrder
CommitNumbersTrueUsesInMergeVotes == VotesAreCopies /\ "Decided"
AnswersCoverUses == Roles /\ NoLateAck /\ AnswersAreCopies
AnswersCoverUsesInAnswerProbe ==
  /\ Roles /\ UnstoredIsTheRest /\ PrepareOKsTrue /\ DecisionsTrue /\ PrimaryHasAll /\ "Acked"
LogsKeepUses == Roles /\ StartsOnce /\ AckedInView /\ NoLateAck /\ NoNewProtection
LogsKeepUsesInBecomePrimary == MergedHas
LogsKeepUsesInReceiveStartView == StartsKeep /\ StartViewsAreCopies
LogsKeepUsesInRecover == StartsKeep /\ AnswersAreCopies /\ AnswersCover
VotesKeepUses ==
  /\ Roles /\ StartsOnce /\ AckedInView /\ VotesAreCopies /\ NoLateAck /\ NoNewProtection
VotesKeepUsesInSendDoViewChange == LogsKeep
MergeKeepsUses == Roles /\ StartsOnce /\ NoNewProtection
MergeKeepsUsesInMergeVotes ==
  /\ ProtectedMayCommit /\ QuorumsMeet /\ AckedInView /\ VotesAreCopies /\ VotesKeep
  /\ StartsKeep /\ "Decided"
StartsKeepUses == Roles /\ StartsOnce /\ NoNewProtection
StartsKeepUsesInBecomePrimary == MergedHas
ExecutedUses == Roles
ExecutedUsesInReceiveStartView ==
  /\ LogsAreCopies /\ StartViewsAreCopies /\ CommitNumbersTrue /\ DecisionsInOrder
  /\ ViewsHaveDecisions
ExecutedUsesInBecomePrimary ==
  /\ CommitNumbersTrue /\ DecisionsInOrder /\ DecisionsProtected /\ MergedHas

UnstoredIsTheRestUses == Roles /\ Numbered /\ LogsAreCopies /\ PrimaryHasAll /\ "Unstored"
AckedInViewUses == PrepareOKsTrue /\ DecisionsTrue /\ "Acked"
DecisionsProtectedUses == "Protected"
DecidersAckedUses == "Acked"
ProtectedMayCommitUses == DecisionsTrue /\ DecidersAcked /\ "Protected" /\ "MayCommit"
QuorumsMeetUses == QuorumsOverlap /\ "MayCommit"
CutBelowProtectedUses == Roles /\ CommitNumbersTrue /\ DecisionsInOrder /\ "Protected"
MergedHasUses == MergeKeeps /\ CutBelowProtected /\ DecisionsProtected /\ ProtectedMayCommit
ViewsHaveDecisionsUses == DecisionsTrue /\ DecisionsProtected /\ StartsKeep
NoLateAckUses ==
  /\ Roles /\ Numbered /\ LogsAreCopies /\ PrimaryHasAll /\ PreparesTrue /\ StartViewsAreCopies
  /\ AnswersAreCopies /\ DecisionsTrue /\ CommitNumbersTrue /\ "Acked"
NoNewChanceUses == Roles /\ AnswersAreCopies /\ NoLateAck /\ "MayCommit"
NoNewProtectionUses == Roles /\ AnswersAreCopies /\ NoNewChance /\ "Protected"
NoNewProtectionUsesInBecomePrimary == StartsOnce
NoNewProtectionUsesInPrimaryCommit ==
  /\ Numbered /\ LogsAreCopies /\ CommitNumbersTrue /\ "MayCommit" /\ "Acked"
DecisionsWereProtectedUses == DecisionsProtected
DecisionsWereProtectedUsesInPrimaryCommit ==
  /\ Roles /\ Numbered /\ LogsAreCopies /\ CommitNumbersTrue /\ "Protected" /\ "MayCommit"
  /\ "Acked"
CommitAgreeUses ==
  /\ LogsAreCopies /\ CommitNumbersTrue /\ DecisionsInOrder /\ DecisionsTrue
  /\ ViewsHaveDecisions
AgreementUses ==
  /\ Roles /\ Numbered /\ Executed /\ LogsAreCopies /\ CommitNumbersTrue /\ DecisionsInOrder
  /\ DecisionsTrue /\ ViewsHaveDecisions
AckedDurableUses ==
  /\ LargerSetsCountMore /\ Numbered /\ DecisionsTrue /\ DecisionsProtected /\ DecidersAcked
  /\ LogsKeep
=============================================================================
