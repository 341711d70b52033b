------------------------------ MODULE MergeProof ------------------------------
(* An inductive invariant of Merge. It shows that no view loses a committed op,  *)
(* for any number of replicas, views, ops and restarts, with log bases, and      *)
(* any number of faults if few are unrepaired at a time. No log has a gap.       *)
(* `viewstamp prove Merge` checks it. The argument is that of VSRProof, except   *)
(* that a replica can lose what it has acknowledged.                             *)
EXTENDS Merge, SetFacts, Integers

\* Once all replicas have voted, these settings may drop an op without a nack quorum.
DropsUnproved == Policy = "replicated" \/ Abstention

\* Corruption alone loses no op, because a replica knows which bodies it has lost. Such a drop
\* relies on that knowledge. A base can erase it, and "replicated" needs it of a whole quorum.
RotCounts == (DropsUnproved /\ Bases) \/ (Policy = "replicated" /\ MaxLoss + MaxWipe > 0)

Scope == /\ N \in Nat \ {0} /\ Policy \in {"persisted", "replicated"} /\ Bugs = {}
         /\ Together \in BOOLEAN /\ OneSlot \in BOOLEAN /\ CommitKept \in BOOLEAN
         /\ SpareCopy \in BOOLEAN /\ Bases \in BOOLEAN /\ Abstention \in BOOLEAN /\ Gaps = FALSE
         /\ MaxOp \in Nat /\ MaxView \in Nat /\ MaxRequest \in Nat /\ MaxRot \in Nat
         /\ MaxRestart \in Nat /\ MaxPower \in Nat /\ MaxLoss \in Nat /\ MaxWipe \in Nat
         /\ Together \/ MaxWipe = 0

VARIABLES damaged,  \* The replicas that have had a fault which counts towards the limit,
                    \* and were not yet found to be repaired.
          top,      \* The highest view that a replica has entered.
          pioneers  \* The replicas that entered it first.

\* The limit on faults: fewer than a replication quorum are damaged at any one time.
FewDamaged == Cardinality(damaged) < ReplicationQuorum(N)
ProofConstraint == FewDamaged

\* A replica is repaired once it is normal and has each body of its log, and no view change still
\* has a vote of it. Such a vote may show the damage, and could be merged with the vote of a
\* replica that is damaged later. The stale view could then start without a committed op.
Repaired(r) == /\ status[r] = "normal" /\ \A i \in 1..Len(bodies[r]) : bodies[r][i] = "stored"
               /\ \A v \in Views : \A m \in votes[v] : m.replica # r
Unrepaired == { r \in damaged : ~Repaired(r) }

\* Each action that can make Repaired false first takes the repaired replicas out of damaged.
HistoryInit == damaged = {} /\ top = 0 /\ pioneers = Replicas
HistoryOfRot(r, i) == damaged' = IF RotCounts THEN Unrepaired \cup {r} ELSE Unrepaired
HistoryOfPowerLoss(r, c) ==
  damaged' = IF count'.loss > count.loss THEN Unrepaired \cup {r} ELSE Unrepaired
HistoryOfWipe(r) == damaged' = Unrepaired \cup {r}
HistoryOfRestart(r) == damaged' = Unrepaired
HistoryOfReceiveStartView(r, v) == damaged' = Unrepaired
HistoryOfSendDoViewChange(S, v) ==
  /\ top' = Max({top, v}) /\ pioneers' = (IF v > top THEN S ELSE pioneers)
  /\ damaged' = Unrepaired

Bodies == Seq({"stored", "hollow", "doubtful", "faulty", "below"})
Shapes ==
  /\ status \in [Replicas -> {"normal", "view_change", "recovering", "wiped"}]
  /\ view \in [Replicas -> Views] /\ log_view \in [Replicas -> Views]
  /\ headers \in [Replicas -> Seq(Int)] /\ bodies \in [Replicas -> Bodies]
  /\ adopted \in [Replicas -> Nat] /\ commit \in [Replicas -> Nat]
  /\ trusted \in [Replicas -> BOOLEAN]
  /\ merged \in [Replicas -> Seq([voters : SUBSET Int, log : Seq(Int), commit : Nat,
                                  bodies : Seq({"stored", "hollow"})])]
  /\ votes \in [Views -> SUBSET [replica : Replicas, log_view : Views, headers : Seq(Int),
                                 bodies : Bodies, commit : Nat, trusted : BOOLEAN]]
  /\ view_log \in [Views -> Seq(Int)] /\ start_head \in [Views -> Nat] /\ started \in SUBSET Views
  /\ prepare_oks \in SUBSET (Replicas \X Int \X Int \X Views)
  /\ committed \in SUBSET (Int \X Int \X Views)
  /\ count \in [request : Int, rot : 0..MaxRot, restart : Int, power : Int, loss : 0..MaxLoss,
                wipe : 0..MaxWipe]
  /\ damaged \in SUBSET Replicas /\ top \in Views /\ pioneers \in SUBSET Replicas

Voter(m) == m.replica
QuorumsOverlap == Overlap(Replicas)
LargerSetsCountMore == Monotone(Replicas)
VotersMatch == \A v \in Views : OwnersMatch(votes[v], Voter, Replicas)
VotersOverlap == \A v \in Views : OwnersOverlap(votes[v], Voter, Replicas)
VotersCover == \A v \in Views : OwnersCover(votes[v], Voter, Replicas)
VotersExceed == \A v \in Views : OwnersExceed(votes[v], Voter, Replicas)
Axioms == /\ QuorumsOverlap /\ LargerSetsCountMore
          /\ VotersMatch /\ VotersOverlap /\ VotersCover /\ VotersExceed

-----------------------------------------------------------------------------
MergedLog(p) == merged[p][1].log

\* A wiped replica has forgotten its views. It returns only in the highest one.
ViewOf(r) == IF status[r] = "wiped" THEN top ELSE view[r]
LogViewOf(r) == IF status[r] = "wiped" THEN top ELSE log_view[r]

\* Log h is the log of view v, as it was at the start or later.
CopyOf(h, v) == /\ v \in started /\ start_head[v] <= Len(h) /\ Len(h) <= Len(view_log[v])
                /\ \A i \in 1..Len(h) : h[i] = view_log[v][i]

\* Log h has op i of view v.
Has(h, v, i) == i \in 1..Len(h) /\ i <= Len(view_log[v]) /\ h[i] = view_log[v][i]

Acked(r, v, i) == \E a \in prepare_oks : a[1] = r /\ a[2] = i /\ a[4] = v

\* No member of some replication quorum has left view v without acknowledging op i.
MayCommit(v, i) ==
  \E Q \in SUBSET Replicas :
    Cardinality(Q) >= ReplicationQuorum(N) /\ \A r \in Q : ViewOf(r) <= v \/ Acked(r, v, i)

\* Op i has committed in view v, or still can. A primary commits in order, so one op that
\* cannot commit rules out those above it, even if a quorum has acknowledged them.
Protected(v, i) ==
  LET p == Primary(v)
  IN \/ \E c \in committed : c[1] = i /\ c[3] = v
     \/ /\ IsPrimary(p) /\ view[p] = v /\ commit[p] < i
        /\ MayCommit(v, i) /\ \A j \in commit[p] + 1..i : MayCommit(v, j)
     \/ v \notin started /\ i >= 1 /\ MayCommit(v, i)

\* Op n, or a higher one, has committed by view v.
Known(n, v) == n <= 0 \/ \E c \in committed : c[1] >= n /\ c[3] <= v

\* What the log or vote m of a replica shows of op i, which the replica acknowledged in view v.
\* A trusted log does not nack the op. An undamaged replica has its header. Where it
\* matters, that replica also has the body, or knows that it lost the body.
Reliable(m) == m.trusted \/ m.replica \notin damaged
Shows(m, v, i) ==
  /\ Reliable(m) => Has(m.headers, v, i) /\ m.bodies[i] # "hollow"
  /\ m.replica \notin damaged /\ DropsUnproved =>
       m.bodies[i] = "stored" \/ (m.bodies[i] = "faulty" /\ ~RotCounts)

\* A replica that is wiped after its vote may also abstain, but no merge counts both.
OnePerVoter(D) == OneEach(D, Voter)

Named ==
  {"Acked", "MayCommit", "Protected", "Known", "HasQuorum", "Canonical", "Fate"}

-----------------------------------------------------------------------------
\* The invariant.

Roles ==
  \A r \in Replicas :
    /\ log_view[r] <= view[r] /\ view[r] <= top
    /\ status[r] = "normal" => log_view[r] = view[r] /\ trusted[r]
    /\ status[r] = "view_change" => log_view[r] < view[r]
    /\ status[r] = "wiped" => ~trusted[r] /\ log_view[r] = 0 /\ r \in damaged /\ count.wipe > 0
    /\ Parked(r) => /\ status[r] = "view_change" /\ Primary(view[r]) = r
                    /\ Len(merged[r][1].bodies) = Len(MergedLog(r))
    /\ Len(bodies[r]) = Len(headers[r]) /\ adopted[r] <= Len(headers[r])

\* A view-change quorum has entered the highest view.
QuorumOnTop ==
  Together => /\ Cardinality(pioneers) >= ViewChangeQuorum(N)
              /\ \A r \in pioneers : ViewOf(r) = top

\* With "replicated", corruption is free only if there is no other fault.
NoneDamaged == Policy = "replicated" /\ ~RotCounts => damaged = {}

BelowIsCommitted ==
  \A r \in Replicas : \A i \in 1..Len(headers[r]) :
    bodies[r][i] = "below" => Bases /\ i <= commit[r]

StartsOnce ==
  /\ 0 \in started /\ start_head[0] = 0
  /\ \A v \in started : v <= LogViewOf(Primary(v)) /\ start_head[v] <= Len(view_log[v])

LogsAreCopies ==
  \A r \in Replicas : /\ CopyOf(headers[r], log_view[r]) /\ start_head[log_view[r]] <= adopted[r]
                      /\ IsPrimary(r) => Len(headers[r]) = Len(view_log[view[r]])

VotesAreCopies ==
  \A v \in Views : \A m \in votes[v] : /\ CopyOf(m.headers, m.log_view)
                                       /\ m.log_view < v /\ v <= ViewOf(m.replica)
                                       /\ Len(m.bodies) = Len(m.headers)

AcksTrue ==
  \A a \in prepare_oks : /\ a[4] \in started /\ a[4] <= LogViewOf(a[1])
                         /\ a[2] >= 1 /\ InLog(view_log[a[4]], a[2], a[3])

CommitsTrue ==
  \A c \in committed : /\ c[1] >= 1 /\ c[3] \in started /\ InLog(view_log[c[3]], c[1], c[2])
                       /\ \E Q \in SUBSET Replicas : /\ Cardinality(Q) >= ReplicationQuorum(N)
                                                     /\ \A r \in Q : Acked(r, c[3], c[1])

CommitNumbersTrue ==
  /\ \A r \in Replicas : Known(commit[r], log_view[r])
  /\ \A p \in Replicas : Parked(p) => Known(merged[p][1].commit, view[p])
  /\ \A v \in Views : \A m \in votes[v] : Known(m.commit, m.log_view)

CommitsInOrder ==
  \A i, v \in Int : Known(i, v) /\ i >= 1 => \E c \in committed : c[1] = i /\ c[3] <= v

\* A nack is true: a replica that has acknowledged a protected op cannot nack it.
LogsKeep ==
  \A r \in Replicas, v \in Views, i \in Int :
    Acked(r, v, i) /\ Protected(v, i) =>
      Shows([replica |-> r, headers |-> headers[r], bodies |-> bodies[r], trusted |-> trusted[r]],
            v, i)

VotesKeep ==
  \A w \in Views : \A m \in votes[w], v \in Views, i \in Int :
    Acked(m.replica, v, i) /\ v < w /\ Reliable(m) =>
      v <= m.log_view /\ (Protected(v, i) => Shows(m, v, i))

\* The merge rule: a merged log agrees with each protected op, and is not cut just below one.
MergeKeeps ==
  \A p \in Replicas, v \in Views, i \in Int :
    Protected(v, i) /\ Parked(p) /\ v < view[p] =>
      /\ v \in started /\ i <= Len(view_log[v])
      /\ i > Len(MergedLog(p)) + 1 \/ Has(MergedLog(p), v, i)

\* Each view starts with the protected ops of earlier views.
StartsKeep ==
  \A w \in started, v \in Views, i \in Int :
    Protected(v, i) /\ v < w => v \in started /\ i <= start_head[w] /\ Has(view_log[w], v, i)

Inductive ==
  /\ Shapes /\ Roles /\ QuorumOnTop /\ FewDamaged /\ NoneDamaged /\ BelowIsCommitted
  /\ DoubtWide /\ StartsOnce /\ LogsAreCopies /\ VotesAreCopies /\ AcksTrue /\ CommitsTrue
  /\ CommitNumbersTrue /\ CommitsInOrder /\ LogsKeep /\ VotesKeep /\ MergeKeeps /\ StartsKeep

Safety == CommittedKept /\ OneCommit

-----------------------------------------------------------------------------
\* Lemmas follow from Inductive, and StepLemmas from Inductive and a step.

AckedInView ==
  \A r \in Replicas, v \in Views, i \in Int :
    Acked(r, v, i) => v \in started /\ v <= LogViewOf(r) /\ i \in 1..Len(view_log[v])

CommitsProtected == \A c \in committed : Protected(c[3], c[1])

ProtectedMayCommit == \A v \in Views, i \in Int : Protected(v, i) => i >= 1 /\ MayCommit(v, i)

CutBelowProtected ==
  \A p \in Replicas, v \in started, i \in Int :
    Protected(v, i) /\ Parked(p) =>
      LET cut == Len(MergedLog(p)) + 1 IN cut <= i => Known(cut, v) \/ Protected(v, cut)

MergedHas ==
  \A p \in Replicas, v \in Views, i \in Int :
    Protected(v, i) /\ Parked(p) /\ v < view[p] => v \in started /\ Has(MergedLog(p), v, i)

CommitNumbersKept ==
  \A v \in Views : \A m \in votes[v], w \in started : m.log_view < w => m.commit <= start_head[w]

\* The canonical log is that of a vote which no other vote exceeds.
CanonicalIsBest ==
  \A w \in Views : \A D \in SUBSET votes[w] :
    Cardinality(D) > 0 => \E m \in D :
      /\ Len(Canonical(D)) = Len(m.headers)
      /\ \A i \in 1..Len(m.headers) : Canonical(D)[i] = m.headers[i]
      /\ \A x \in D : LexBelow(<<x.log_view, Len(x.headers)>>, <<m.log_view, Len(m.headers)>>)

\* A view-change quorum, or a nack quorum, has the vote of a replica that acknowledged the op.
QuorumsMeet ==
  \A v, w \in Views, i \in Int : \A D \in SUBSET votes[w] :
    MayCommit(v, i) /\ v < w /\ OnePerVoter(D) /\ Cardinality(D) >= NackQuorum(N) =>
      \E m \in D : Acked(m.replica, v, i)

\* If all have voted, an undamaged replica that acknowledged the op is among them.
OneSurvives ==
  \A v, w \in Views, i \in Int : \A D \in SUBSET votes[w] :
    MayCommit(v, i) /\ v < w /\ OnePerVoter(D) /\ Cardinality(D) = N =>
      \E m \in D : Acked(m.replica, v, i) /\ m.replica \notin damaged

\* Nor can a set of fewer votes than a replication quorum have all such replicas.
FewDoNotCover ==
  \A v, w \in Views, i \in Int : \A D, Few \in SUBSET votes[w] :
    /\ MayCommit(v, i) /\ v < w /\ OnePerVoter(D)
    /\ Cardinality(D) = N /\ Cardinality(Few) < ReplicationQuorum(N)
    => \E m \in D \ Few : Acked(m.replica, v, i)

CanonicalHas ==
  \A v, w \in Views, i \in Int : \A D \in SUBSET votes[w] :
    Protected(v, i) /\ v < w /\ OnePerVoter(D) /\ Cardinality(D) > 0 /\ HasQuorum(D) =>
      v \in started /\ Has(Canonical(D), v, i)

NeverDropped ==
  \A v, w \in Views, i \in Int, log \in Seq(Int) :
  \A D \in SUBSET votes[w], held \in SUBSET DOMAIN log :
    Protected(v, i) /\ v < w /\ OnePerVoter(D) /\ Cardinality(D) > 0 /\ Has(log, v, i) =>
      Fate(D, log, held, i) # "drop"

Lemmas == /\ AckedInView /\ CommitsProtected /\ ProtectedMayCommit /\ CutBelowProtected
          /\ MergedHas /\ CommitNumbersKept /\ CanonicalIsBest /\ QuorumsMeet /\ OneSurvives
          /\ FewDoNotCover /\ CanonicalHas /\ NeverDropped

\* This is where a wiped replica's promises survive.
ViewsGrow == \A r \in Replicas : ViewOf(r) <= ViewOf(r)' /\ LogViewOf(r) <= LogViewOf(r)'
AcksStay == \A r \in Replicas, v \in Views, i \in Int : Acked(r, v, i) => Acked(r, v, i)'
NoLateAck ==
  \A r \in Replicas, v \in Views, i \in Int :
    Acked(r, v, i)' /\ ~Acked(r, v, i) =>
      /\ view'[r] = v /\ status'[r] = "normal" /\ Has(headers[r], v, i)' /\ bodies'[r][i] = "stored"
NoNewChance == \A v \in Views, i \in Int : MayCommit(v, i)' => MayCommit(v, i)
NoNewProtection == \A v \in Views, i \in Int : Protected(v, i)' => Protected(v, i)
KnownGrowsByOne ==
  \A i, v \in Int : Known(i, v)' => Known(i, v) \/ \E c \in committed' : c[1] = i /\ c[3] <= v
StepLemmas ==
  ViewsGrow /\ AcksStay /\ NoLateAck /\ NoNewChance /\ NoNewProtection /\ KnownGrowsByOne

-----------------------------------------------------------------------------
\* What the proof of each conjunct and lemma uses.

ShapesUses == Roles
ShapesUsesInMergeVotes == VotesAreCopies /\ CanonicalIsBest
RolesUses == StartsOnce
QuorumOnTopUses == Roles /\ ViewsGrow /\ Roles'
FewDamagedUses == Shapes
NoneDamagedUses == Shapes
BelowIsCommittedUses == Roles
DoubtWideUses == Roles
StartsOnceUses == Roles /\ ViewsGrow
LogsAreCopiesUses == Roles /\ StartsOnce
VotesAreCopiesUses == Roles /\ ViewsGrow
VotesAreCopiesUsesInBecomePrimary == StartsOnce
VotesAreCopiesUsesInAbstain == LogsAreCopies
VotesAreCopiesUsesInSendDoViewChange == LogsAreCopies
AcksTrueUses == Roles /\ StartsOnce /\ LogsAreCopies /\ ViewsGrow
CommitsTrueUses == Roles /\ StartsOnce /\ AcksStay
CommitsTrueUsesInPrimaryCommit == LogsAreCopies /\ "Acked"
CommitNumbersTrueUses == Roles /\ BelowIsCommitted /\ "Known"
CommitNumbersTrueUsesInMergeVotes == VotesAreCopies
CommitsInOrderUses == KnownGrowsByOne
LogsKeepUses == Roles /\ AckedInView /\ NoLateAck /\ NoNewProtection
LogsKeepUsesInReceiveStartView ==
  /\ StartsOnce /\ StartsKeep /\ ViewsGrow /\ DoubtWide /\ BelowIsCommitted
LogsKeepUsesInRepairMerged == MergedHas
LogsKeepUsesInBecomePrimary == MergedHas /\ StartsOnce
VotesKeepUses ==
  /\ Roles /\ AckedInView /\ VotesAreCopies /\ ViewsGrow /\ NoLateAck /\ NoNewProtection
VotesKeepUsesInBecomePrimary == StartsOnce
VotesKeepUsesInSendDoViewChange == LogsKeep
MergeKeepsUses == Roles /\ NoNewProtection
MergeKeepsUsesInBecomePrimary == StartsOnce
MergeKeepsUsesInMergeVotes == VotersMatch /\ CanonicalHas /\ NeverDropped
StartsKeepUses == Roles /\ NoNewProtection
StartsKeepUsesInBecomePrimary == StartsOnce /\ MergedHas

AckedInViewUses == AcksTrue /\ "Acked"
CommitsProtectedUses == "Protected"
ProtectedMayCommitUses == CommitsTrue /\ "Protected" /\ "MayCommit"
CutBelowProtectedUses == Roles /\ CommitNumbersTrue /\ "Protected" /\ "Known"
MergedHasUses ==
  /\ MergeKeeps /\ CutBelowProtected /\ CommitsInOrder /\ CommitsProtected /\ ProtectedMayCommit
CommitNumbersKeptUses == CommitNumbersTrue /\ CommitsProtected /\ StartsKeep /\ "Known"
CanonicalIsBestUses == VotesAreCopies /\ CommitNumbersKept /\ "Canonical"
QuorumsMeetUses == VotersOverlap /\ VotesAreCopies /\ "MayCommit"
OneSurvivesUses ==
  /\ VotersCover /\ LargerSetsCountMore /\ FewDamaged /\ VotesAreCopies
  /\ "MayCommit"
FewDoNotCoverUses == VotersCover /\ VotersExceed /\ VotesAreCopies /\ "MayCommit"
CanonicalHasUses ==
  /\ ProtectedMayCommit /\ CanonicalIsBest /\ QuorumsMeet /\ OneSurvives /\ VotesAreCopies
  /\ VotesKeep /\ StartsKeep /\ "HasQuorum"
NeverDroppedUses ==
  /\ ProtectedMayCommit /\ VotesKeep /\ NoneDamaged /\ QuorumsMeet /\ OneSurvives
  /\ FewDoNotCover /\ VotesAreCopies /\ "Fate"
ViewsGrowUses == Roles
ViewsGrowUsesInReceiveStartView == QuorumOnTop /\ QuorumsOverlap
AcksStayUses == "Acked"
NoLateAckUses == Roles /\ LogsAreCopies /\ StartsOnce /\ "Acked"
NoNewChanceUses == ViewsGrow /\ NoLateAck /\ "MayCommit"
NoNewProtectionUses == Roles /\ NoNewChance /\ "Protected"
NoNewProtectionUsesInBecomePrimary == StartsOnce
NoNewProtectionUsesInPrimaryCommit == "MayCommit" /\ "Acked"
KnownGrowsByOneUses == Roles /\ CommitNumbersTrue /\ "Known"
CanonicalIsBestDefinedUses == VotesAreCopies /\ CommitNumbersKept
CanonicalHasDefinedUses == VotesAreCopies /\ CommitNumbersKept
MergeVotesDefinedUses == Roles /\ VotesAreCopies /\ CommitNumbersKept
NeverDroppedDefinedUses == VotesAreCopies
CommittedKeptUses == CommitsTrue /\ CommitsProtected /\ StartsKeep
OneCommitUses == CommitsTrue /\ CommitsProtected /\ StartsKeep
=============================================================================
