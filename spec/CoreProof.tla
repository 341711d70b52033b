------------------------------- MODULE CoreProof -------------------------------
(* The proof that Core is safe for any number of replicas, views, ops, reads and         *)
(* restarts. CoreInvariant has the invariant and the two limits on faults. This module   *)
(* has the lemmas, and tells the solver what each step needs. `viewstamp prove Core`     *)
(* checks it, and docs/reference/proof-modules.md describes the parts of a proof.        *)
EXTENDS CoreInvariant, SetFacts

\* The proof does not use the ASSUME of CoreState, which limits N for the model checkers.
Scope ==
  /\ N \in Nat \ {0} /\ Founders \in 1..N /\ Leavers \in 0..N-1
  /\ MaxEpoch \in 0..1 /\ MaxView \in Nat /\ Born \in {0, Span + 1} /\ Born \in Views
  /\ Replicated \in BOOLEAN /\ Checkpoints \in BOOLEAN /\ Faults \in SUBSET FaultNames
  /\ Exact \in BOOLEAN
  /\ MaxRequest \in Nat /\ MaxRead \in Nat /\ MaxRestart \in Nat /\ MaxFault \in Nat
  /\ MaxVictim \in Nat /\ Bugs = {}

ProofConstraint == FewDamagedVotes /\ OneReplaced

Inductive ==
  /\ Shapes /\ FewDamagedVotes /\ OneReplaced
  /\ Roles /\ Pendings /\ Answers /\ Undamaged /\ WithoutCheckpoints
  /\ EpochOpens /\ BornLater /\ Promises /\ Announcements /\ ChosenLogs /\ Starts
  /\ ChosenByPrimary /\ Elects /\ Running /\ OneStart
  /\ TipsAreSent /\ ChangesEnd /\ BodiesAreSent /\ LogsFit /\ PendingsFit /\ VotesFit
  /\ PrimaryHasAll /\ AcksAreTrue
  /\ DecisionsInOrder /\ DecisionsAreTrue /\ OpeningIsCommitted /\ CommitNumbers
  /\ SentCommitsAreKnown /\ LogsAgree /\ InOrder /\ InProgress /\ CheckpointsAreCommitted
  /\ Readopts /\ ExecutedAreKept /\ LeaderHasBodies /\ LogsKeep /\ IntactsKeep /\ AnswersKeep
  /\ VotesKeep /\ MergesKeep /\ StartsKeep /\ EarlierViewsClosed /\ WipedIsFenced /\ ReadsWait
  /\ FreshReads

\* A replication quorum of the voters that committed an op keep it. Each has the body, unless a
\* fault has ever damaged that replica. Even then, a trusted log has the op and does not nack it.
Keeps(r, e) == /\ Safe(rep[r], e) \/ r \in damaged
               /\ rep[r].untrusted \/ (Has(rep[r].log, e) /\ Marked(rep[r], e))
CommittedAreKept ==
  \A e \in Above(committed, 0) :
    Cardinality({ r \in Voters(ViewOf(e)) : Keeps(r, e) }) >= ReplicationQuorum(ViewOf(e))

Safety ==
  /\ Agreement /\ KeepsCommitted /\ CommittedAreKept /\ OneStart /\ InOrder
  /\ CheckpointsAreCommitted /\ FreshReads

FoundersOverlap == Overlap(0..Founders-1)
SuccessorsOverlap == Overlap(Leavers..N-1)
LargerSetsCountMore == Monotone(Replicas)
\* If All is as large as Whole, it has a member of each set that a smaller set leaves out.
Outnumber(Whole) ==
  \A All, A \in SUBSET Whole, B \in SUBSET Replicas :
    Cardinality(All) = Cardinality(Whole) /\ Cardinality(A) > Cardinality(B) =>
      (A \cap All) \ B # {}
FoundersOutnumber == Outnumber(0..Founders-1)
SuccessorsOutnumber == Outnumber(Leavers..N-1)
Axioms ==
  /\ FoundersOverlap /\ SuccessorsOverlap /\ LargerSetsCountMore
  /\ FoundersOutnumber /\ SuccessorsOutnumber

\* No list below unfolds Reports. The proof therefore holds for every boot that MayBoot accepts,
\* and not only for the few that a search tries. The lists unfold Primary only to show that it is a
\* voter. So the proof holds for any order of primaries, and for any numbering of the replicas.
Named ==
  { "Prefix", "Has", "ViewOf", "ChangeOf", "Primary", "ReplicationQuorum", "ViewChangeQuorum",
    "NackQuorum", "IsBallot", "Winners", "Attached", "Continued", "Fate", "Decide", "Surviving",
    "MayRecover", "Reports", "DamagedVoters", "Protected", "Covers", "SentBy", "IsCopy", "Fits",
    "Closed", "Fenced" }

-----------------------------------------------------------------------------
\* Lemmas about logs and quorums. The solver knows Prefix only through Trees.

Trees ==
  /\ \A log \in Log, i \in Int :
       /\ Len(Prefix(log, i)) = Larger(0, Smaller(i, Len(log)))
       /\ i >= Len(log) => Prefix(log, i) = log
  /\ \A log \in Log, i, j \in Int : j <= i => Prefix(Prefix(log, i), j) = Prefix(log, j)
  /\ \A log, e \in Log : Has(log, e) =>
       Len(e) <= Len(log) /\ \A i \in Int : i <= Len(e) => Prefix(log, i) = Prefix(e, i)
TreesUses == "Prefix" /\ "Has"

Reflexive == \A log \in Log : Prefix(log, Len(log)) = log
ReflexiveUses == Trees

EmptyIsNoChange == \A e \in Log : ChangeOf(e) # 0 => e # <<>>
EmptyIsNoChangeUses == "ChangeOf"

PrimaryVotes == \A v \in Views : Primary(v) \in Voters(v)
PrimaryVotesUses == "Primary"

QuorumSizes ==
  \A v \in Views :
    /\ ReplicationQuorum(v) + ViewChangeQuorum(v) > Cardinality(Voters(v))
    /\ ReplicationQuorum(v) + NackQuorum(v) > Cardinality(Voters(v))
QuorumSizesUses == "ReplicationQuorum" /\ "ViewChangeQuorum" /\ "NackQuorum"

SameQuorums ==
  \A v, w \in Views : First(v) = First(w) =>
    ReplicationQuorum(v) = ReplicationQuorum(w) /\ ViewChangeQuorum(v) = ViewChangeQuorum(w)
SameQuorumsUses == "ReplicationQuorum" /\ "ViewChangeQuorum"

\* Lemmas about views.

ProtectedBelow ==
  \A v \in Views, i, j \in Int : Protected(v, i) => i >= 1 /\ (j \in 1..i => Protected(v, j))
ProtectedBelowUses == "Protected"

DecisionsAreProtected == \A v \in Views : Known(v) > 0 => Protected(decision[v].view, Known(v))
DecisionsAreProtectedUses == DecisionsAreTrue /\ "Protected"

KnownGrows == \A v, w \in Views : v <= w => Known(v) <= Known(w) /\ Known(w) <= Len(committed)
KnownGrowsUses == DecisionsInOrder

EpochEnds ==
  \A v \in Views : Opened /\ v < Span /\ Entry(v, Len(Opening)) = Opening => Tip(v) = Opening
EpochEndsUses == Trees /\ "Has" /\ EmptyIsNoChange /\ BornLater /\ ChangesEnd /\ OpeningIsCommitted

EpochKeeps ==
  \A v \in Views, w \in chosen, i \in Int :
    Protected(v, i) /\ First(w) <= v /\ v < w => i <= Len(Tip(v)) /\ Has(start[w], Entry(v, i))
EpochKeepsUses == StartsKeep /\ ProtectedBelow /\ "Covers"

LateViewsHaveOpening ==
  \A v \in chosen : Opened /\ v < Span /\ decision[MaxView].view <= v => Tip(v) = Opening
LateViewsHaveOpeningUses ==
  /\ Trees /\ "Has" /\ BornLater /\ ChosenLogs /\ DecisionsInOrder /\ DecisionsAreTrue
  /\ OpeningIsCommitted /\ EmptyIsNoChange /\ DecisionsAreProtected /\ EpochEnds /\ EpochKeeps

OpeningKeeps ==
  \A v \in Views, i \in Int :
    Protected(v, i) /\ Opened /\ v < Span /\ i <= Len(Tip(v)) => Has(Opening, Entry(v, i))
OpeningKeepsUses ==
  /\ Trees /\ "Has" /\ BornLater /\ ChosenLogs /\ Starts /\ DecisionsInOrder /\ DecisionsAreTrue
  /\ OpeningIsCommitted /\ EmptyIsNoChange /\ ProtectedBelow /\ EpochKeeps /\ LateViewsHaveOpening

StartsHaveOpening == \A w \in chosen : w >= Span => Opened /\ Has(start[w], Opening)
StartsHaveOpeningUses == StartsKeep /\ "Covers"

\* Each view starts with the protected ops of all earlier views, in either epoch.
ViewsKeep ==
  \A v \in Views, w \in chosen, i \in Int :
    Protected(v, i) /\ v < w /\ i <= Len(Tip(v)) => Has(start[w], Entry(v, i))
ViewsKeepUses == Trees /\ "Has" /\ EpochKeeps /\ OpeningKeeps /\ StartsHaveOpening

StartsHaveKnown ==
  \A u \in Views, v \in chosen :
    decision[u].view < v => Known(u) <= Len(start[v]) /\ Has(start[v], Prefix(committed, Known(u)))
StartsHaveKnownUses ==
  Trees /\ "Has" /\ DecisionsAreTrue /\ DecisionsAreProtected /\ ViewsKeep

TipsHaveKnown ==
  \A v \in chosen : Known(v) <= Len(Tip(v)) /\ Has(Tip(v), Prefix(committed, Known(v)))
TipsHaveKnownUses ==
  Trees /\ "Has" /\ ChosenLogs /\ DecisionsInOrder /\ DecisionsAreTrue /\ StartsHaveKnown

TipsAgree == \A v \in chosen, i \in Int : i <= Known(v) => Entry(v, i) = Prefix(committed, i)
TipsAgreeUses == Trees /\ "Has" /\ KnownGrows /\ TipsHaveKnown

KnownFits ==
  /\ \A v \in chosen : Known(v) <= Len(Tip(v))
  /\ \A u \in Views, v \in chosen : u < v => Known(u) <= Len(start[v])
  /\ \A v \in chosen : decision[v].view < v => Known(v) <= Len(start[v])
KnownFitsUses == DecisionsInOrder /\ StartsHaveKnown /\ TipsHaveKnown

UnstartedKnowNothing ==
  \A v \in Views : v > 0 /\ msgs[v].starts = 0 =>
    Known(v) = Known(v - 1) /\ (Known(v) > 0 => decision[v].view < v)
UnstartedKnowNothingUses == DecisionsInOrder /\ DecisionsAreTrue

PrimaryHasKnown == \A r \in Replicas : IsPrimary(r) => Known(rep[r].view) <= Len(rep[r].log)
PrimaryHasKnownUses ==
  /\ Trees /\ "Has" /\ "IsCopy" /\ LogsFit /\ PrimaryHasAll /\ DecisionsInOrder /\ KnownFits

ProtectedAgree ==
  \A v \in chosen, i \in Int :
    Protected(v, i) /\ i <= Len(Tip(v)) /\ i <= Len(committed) => Entry(v, i) = Prefix(committed, i)
ProtectedAgreeUses ==
  /\ Trees /\ "Has" /\ ChosenLogs /\ Starts /\ DecisionsInOrder /\ DecisionsAreTrue
  /\ ProtectedBelow /\ ViewsKeep /\ TipsAgree

PrefixesAreSent ==
  \A e \in Log, v \in Views, i \in Int : SentBy(e, v) => SentBy(Prefix(e, i), v)
PrefixesAreSentUses == Trees /\ "Has" /\ "SentBy" /\ TipsAreSent

CommittedAreSent ==
  \A e \in Log, v \in Views : Has(committed, e) /\ Len(e) <= Known(v) => SentBy(e, v)
CommittedAreSentUses ==
  Trees /\ "Has" /\ "SentBy" /\ TipsAreSent /\ DecisionsInOrder /\ DecisionsAreTrue

CopiesAreSent == \A log \in Log, v \in Views : IsCopy(log, v) => SentBy(log, v)
CopiesAreSentUses == Trees /\ "Has" /\ "SentBy" /\ "IsCopy" /\ TipsAreSent

\* Lemmas about the log that a replica is about to adopt.

PendingsHaveCommits ==
  \A r \in Replicas :
    LET R == rep[r]
    IN ChangesLog(R.pending) => /\ Smaller(R.commit_max, Len(R.log)) <= Len(R.pending.log)
                                /\ R.commit_max <= Known(R.pending.log_view)
PendingsHaveCommitsUses ==
  /\ Trees /\ "Has" /\ "IsCopy" /\ Roles /\ Pendings /\ LogsFit /\ PendingsFit /\ CommitNumbers
  /\ Readopts /\ KnownGrows /\ KnownFits

PendingsAgree ==
  \A r \in Replicas, i \in Int :
    LET p == rep[r].pending
    IN ChangesLog(p) /\ i <= Known(p.log_view) /\ i <= Len(p.log) =>
         Prefix(p.log, i) = Prefix(committed, i)
PendingsAgreeUses == Trees /\ "Has" /\ "IsCopy" /\ PendingsFit /\ TipsAgree

PendingsKeep ==
  \A r \in Replicas, v \in Views : \A i \in 1..Acks(v, r) :
    LET p == rep[r].pending
    IN Protected(v, i) /\ ChangesLog(p) => v <= p.log_view /\ Has(p.log, Entry(v, i))
PendingsKeepUses ==
  /\ Trees /\ "Has" /\ "IsCopy" /\ Roles /\ Pendings /\ Promises /\ PendingsFit /\ AcksAreTrue
  /\ AnswersKeep /\ ViewsKeep

FencesHold ==
  \A r \in Replicas, v \in Views, log \in Log :
    MayRecover(rep[r], v, log) /\ rep[r].wiped /\ msgs[v].starts > 0 /\ Has(Tip(v), log) =>
      v >= rep[r].abstained /\ ~Fenced(r, v)
FencesHoldUses ==
  /\ Trees /\ "Has" /\ "MayRecover" /\ "Fenced" /\ FoundersOverlap /\ SuccessorsOverlap
  /\ PrimaryVotes /\ Answers /\ BornLater /\ Starts /\ ChangesEnd /\ DecisionsInOrder
  /\ OpeningIsCommitted /\ EmptyIsNoChange /\ EpochEnds /\ TipsAgree /\ KnownFits

OpeningCloses == \A v \in Views : Opened /\ v < Span => Closed(v)
OpeningClosesUses ==
  /\ PrimaryVotes /\ Starts /\ ChosenByPrimary /\ DecisionsInOrder /\ DecisionsAreTrue
  /\ OpeningIsCommitted /\ EarlierViewsClosed /\ "Closed"

\* Lemmas about a merge of the votes D for a view w that has no log yet.

Merges(D, w) == IsBallot(D, w) /\ w > 0 /\ w \notin chosen
IsEarlier(v, w) == First(w) <= v /\ v < w
Vouches(m, v, i) == Acks(v, m.from) >= i /\ (~m.untrusted \/ m.from \notin damaged)

QuorumsMeet ==
  \A w, v \in Views, i \in Int : \A S \in SUBSET Voters(w) :
    /\ Protected(v, i) /\ IsEarlier(v, w)
    /\ Cardinality(S) >= Smaller(ViewChangeQuorum(w), NackQuorum(w))
    => \E q \in S : acted[q] <= v \/ Acks(v, q) >= i
QuorumsMeetUses == FoundersOverlap /\ SuccessorsOverlap /\ QuorumSizes /\ SameQuorums /\ "Protected"

SomeAreWhole ==
  \A w, v \in Views, i \in Int : \A D \in SUBSET msgs[w].votes :
    IsBallot(D, w) /\ Protected(v, i) /\ IsEarlier(v, w) /\ AllVoted(D, w) =>
      \E m \in D : m.from \notin DamagedVoters(w) /\ Acks(v, m.from) >= i
SomeAreWholeUses ==
  /\ FoundersOutnumber /\ SuccessorsOutnumber /\ FewDamagedVotes /\ SameQuorums /\ Announcements
  /\ "Protected" /\ "DamagedVoters"

\* If all have voted, one of them proves the body of each protected op.
AllVotesProve ==
  \A w, v \in Views, i \in Int : \A D \in SUBSET msgs[w].votes :
    IsBallot(D, w) /\ Protected(v, i) /\ IsEarlier(v, w) /\ AllVoted(D, w) =>
      \E m \in D : Vouches(m, v, i) /\ (i <= m.commit \/ Entry(v, i) \in m.stored)
AllVotesProveUses ==
  /\ Trees /\ "Has" /\ "DamagedVoters" /\ AcksAreTrue /\ VotesKeep /\ ProtectedBelow /\ SomeAreWhole

SomeVoteHas ==
  \A w, v \in Views, i \in Int : \A D \in SUBSET msgs[w].votes :
    IsBallot(D, w) /\ Protected(v, i) /\ IsEarlier(v, w) =>
      i <= Len(Tip(v)) /\ \E m \in D : v <= m.log_view /\ Has(m.log, Entry(v, i))
SomeVoteHasUses ==
  /\ "IsBallot" /\ Announcements /\ AcksAreTrue /\ VotesKeep /\ ProtectedBelow /\ QuorumsMeet
  /\ AllVotesProve

WinnerIsLatest ==
  \A w \in Views : \A D \in SUBSET msgs[w].votes : \A top \in Winners(D) :
    Merges(D, w) => top \in D /\ IsEarlier(top.log_view, w) /\ Known(w) <= Known(top.log_view)
WinnerIsLatestUses ==
  /\ "Winners" /\ "IsBallot" /\ "Fits" /\ "IsCopy" /\ Starts /\ VotesFit /\ DecisionsInOrder
  /\ DecisionsAreProtected /\ UnstartedKnowNothing /\ SomeVoteHas

WinnerIsCopy ==
  \A w \in Views : \A D \in SUBSET msgs[w].votes : \A top \in Winners(D) :
    Merges(D, w) => IsCopy(top.log, top.log_view)
WinnerIsCopyUses == "Has" /\ "Fits" /\ VotesFit /\ TipsAgree /\ WinnerIsLatest

WinnerCovers ==
  \A w \in Views : \A D \in SUBSET msgs[w].votes : \A top \in Winners(D) :
    Merges(D, w) => Covers(top.log, w)
WinnerCoversUses ==
  /\ Trees /\ "Has" /\ "Winners" /\ "IsCopy" /\ "Covers" /\ ProtectedBelow /\ EpochKeeps
  /\ StartsHaveOpening /\ SomeVoteHas /\ WinnerIsLatest /\ WinnerIsCopy

CoversKnown ==
  \A log \in Log, w \in Views :
    Covers(log, w) /\ w > 0 /\ msgs[w].starts = 0 =>
      Known(w) <= Len(log) /\ Has(log, Prefix(committed, Known(w)))
CoversKnownUses ==
  /\ Trees /\ "Has" /\ "Covers" /\ DecisionsAreTrue /\ DecisionsAreProtected /\ OpeningKeeps
  /\ UnstartedKnowNothing

AttachedExtends ==
  \A w \in Views : \A D \in SUBSET msgs[w].votes : \A log \in Log, v \in Views :
    IsBallot(D, w) /\ SentBy(log, v) =>
      Has(Attached(D, log, v), log) /\ SentBy(Attached(D, log, v), v)
AttachedExtendsUses == Trees /\ "Has" /\ "Attached" /\ "SentBy" /\ BodiesAreSent

\* The winner has all that is committed, so no damaged log is ahead of it.
NoneIsAhead ==
  \A w \in Views : \A D \in SUBSET msgs[w].votes : \A top \in Winners(D) :
    Merges(D, w) => Continued(D, top) = Attached(D, top.log, top.log_view)
NoneIsAheadUses == "Continued" /\ Starts /\ VotesFit /\ WinnerCovers /\ CoversKnown

ContinuedCovers ==
  \A w \in Views : \A D \in SUBSET msgs[w].votes : \A top \in Winners(D) :
    Merges(D, w) => Covers(Continued(D, top), w) /\ SentBy(Continued(D, top), w - 1)
ContinuedCoversUses ==
  /\ Trees /\ "Has" /\ "Covers" /\ "SentBy" /\ CopiesAreSent /\ WinnerIsCopy /\ WinnerCovers
  /\ WinnerIsLatest /\ AttachedExtends /\ NoneIsAhead

NeverDropped ==
  \A r \in Replicas, v \in Views, e \in Log : \A D \in SUBSET msgs[rep[r].view].votes :
    /\ IsBallot(D, rep[r].view) /\ Fate(rep[r], D, e) = "drop" /\ IsEarlier(v, rep[r].view)
    /\ Entry(v, Len(e)) = e /\ \A m \in D : m.commit < Len(e)
    => ~Protected(v, Len(e))
NeverDroppedUses ==
  /\ "Fate" /\ Announcements /\ VotesKeep /\ ProtectedBelow /\ QuorumsMeet /\ AllVotesProve

ChangeIsOpening ==
  \A log \in Log, w \in Views, i \in Int :
    LET change == ChangeOf(Prefix(log, i)) IN
    Covers(log, w) /\ SentBy(log, w - 1) /\ w > 0 /\ i <= Len(log) /\ change # 0 =>
      change > Span /\ (w >= Span => i <= Len(Opening))
ChangeIsOpeningUses ==
  /\ Trees /\ "Has" /\ "Covers" /\ "SentBy" /\ EmptyIsNoChange /\ TipsAreSent /\ ChangesEnd
  /\ EpochEnds

OpeningIsChange ==
  Opened => /\ Len(Opening) <= Known(MaxView)
            /\ Opening = <<>> \/ (ChangeOf(Opening) > Span /\ ChangeOf(Opening) \in Views)
OpeningIsChangeUses ==
  Trees /\ "Has" /\ ChosenLogs /\ ChangesEnd /\ OpeningIsCommitted

DecideCommits ==
  \A r \in Replicas, log \in Log : \A D \in SUBSET msgs[rep[r].view].votes :
    LET M == Decide(rep[r], D, log)
        IsOpening(i) == LET change == ChangeOf(Prefix(log, i))
                        IN change # 0 /\ First(change) = First(rep[r].view)
    IN IsBallot(D, rep[r].view) =>
         /\ \A m \in D : m.commit <= M.commit
         /\ \A i \in 1..Len(log) : IsOpening(i) => i <= M.commit
         /\ (\E m \in D : m.commit = M.commit) \/ (M.commit \in 1..Len(log) /\ IsOpening(M.commit))
DecideCommitsUses == Trees /\ "Decide" /\ "IsBallot"

DecideCuts ==
  \A r \in Replicas, log \in Log : \A D \in SUBSET msgs[rep[r].view].votes :
    LET M == Decide(rep[r], D, log)
        op == Len(M.log) + 1
    IN IsBallot(D, rep[r].view) =>
         /\ Has(log, M.log)
         /\ op <= Len(log) => M.commit < op /\ Fate(rep[r], D, Prefix(log, op)) = "drop"
DecideCutsUses == Trees /\ "Has" /\ "Decide" /\ "IsBallot"

DecideKnows ==
  \A r \in Replicas, log \in Log : \A D \in SUBSET msgs[rep[r].view].votes :
    LET w == rep[r].view
        M == Decide(rep[r], D, log)
    IN Merges(D, w) /\ Covers(log, w) /\ SentBy(log, w - 1) =>
         M.commit \in 0..Known(w) /\ (w >= Span => Len(Opening) <= M.commit)
DecideKnowsUses ==
  /\ "Has" /\ "Covers" /\ Trees /\ VotesFit /\ KnownGrows /\ ChangeIsOpening /\ OpeningIsChange
  /\ DecideCommits

DecideSpares ==
  \A r \in Replicas, log \in Log, v \in Views : \A D \in SUBSET msgs[rep[r].view].votes :
    LET w == rep[r].view
        op == Len(Decide(rep[r], D, log).log) + 1
    IN Merges(D, w) /\ Covers(log, w) /\ IsEarlier(v, w) /\ op <= Smaller(Len(log), Len(Tip(v))) =>
         ~Protected(v, op)
DecideSparesUses == Trees /\ "Covers" /\ NeverDropped /\ DecideCommits /\ DecideCuts

DecideCovers ==
  \A r \in Replicas, log \in Log : \A D \in SUBSET msgs[rep[r].view].votes :
    LET w == rep[r].view
        M == Decide(rep[r], D, log)
    IN Merges(D, w) /\ Covers(log, w) /\ SentBy(log, w - 1) => Covers(M.log, w)
DecideCoversUses ==
  Trees /\ "Has" /\ "Covers" /\ ProtectedBelow /\ DecideCuts /\ DecideKnows /\ DecideSpares

AllSurvive ==
  \A voters \in SUBSET Replicas, w \in Views, log \in Log :
    Covers(log, w) /\ w > 0 /\ msgs[w].starts = 0 => Surviving(voters, w, log) = committed
AllSurviveUses == Trees /\ "Has" /\ "Surviving" /\ SentCommitsAreKnown /\ KnownGrows /\ CoversKnown

MergeIsRight ==
  \A r \in Replicas : \A D \in SUBSET msgs[rep[r].view].votes : \A top \in Winners(D) :
    LET R == rep[r]
        M == Decide(R, D, Continued(D, top))
    IN IsBallot(D, R.view) /\ IsElect(r) /\ IsIdle(R) /\ (R.merged # <<>> => R.log_view # R.view) =>
         /\ R.view \notin chosen /\ R.log_view # R.view /\ R.view > 0 /\ msgs[R.view].starts = 0
         /\ Covers(M.log, R.view) /\ SentBy(M.log, R.view - 1) /\ M.commit <= Known(R.view)
MergeIsRightUses ==
  /\ "Has" /\ "Fits" /\ "IsCopy" /\ Roles /\ Elects /\ LogsFit /\ PrefixesAreSent /\ ContinuedCovers
  /\ DecideCuts /\ DecideKnows /\ DecideCovers

\* Lemmas for single actions.

SentLater == \A e \in Log, u, v \in Views : SentBy(e, u) /\ u <= v => SentBy(e, v)
SentLaterUses == "SentBy"

FitsLater ==
  \A log \in Log, v, u, w \in Views : Fits(log, v, u) /\ u <= w => Fits(log, v, w)
FitsLaterUses == "Fits" /\ KnownGrows

CopiesFit == \A log \in Log, v, w \in Views : IsCopy(log, v) => Fits(log, v, w)
CopiesFitUses == "Fits"

BasesAreInLogs == \A r \in Replicas : Has(rep[r].log, Prefix(rep[r].log, rep[r].base))
BasesAreInLogsUses == Trees /\ "Has" /\ InOrder

PendingsAreCommitted ==
  \A r \in Replicas :
    LET p == rep[r].pending
    IN ChangesLog(p) => Has(committed, Prefix(p.log, Known(p.log_view)))
PendingsAreCommittedUses == Trees /\ "Has" /\ Reflexive /\ PendingsAgree

MayCommit(r, Q) ==
  /\ IsPrimary(r) /\ rep[r].commit_max < Len(rep[r].log)
  /\ Cardinality(Q) >= ReplicationQuorum(rep[r].view)
  /\ \A q \in Q : Acks(rep[r].view, q) > rep[r].commit_max

NextIsProtected ==
  \A r \in Replicas : \A Q \in SUBSET Voters(rep[r].view) :
    LET v == rep[r].view
        op == rep[r].commit_max + 1
    IN MayCommit(r, Q) =>
         /\ v \in chosen /\ Protected(v, op) /\ op <= Len(Tip(v))
         /\ Prefix(rep[r].log, op) = Entry(v, op)
NextIsProtectedUses == Trees /\ "Has" /\ "IsCopy" /\ "Protected" /\ LogsFit /\ PrimaryHasAll

NextCommit ==
  \A r \in Replicas : \A Q \in SUBSET Voters(rep[r].view) :
    LET e == Prefix(rep[r].log, rep[r].commit_max + 1)
    IN MayCommit(r, Q) => Has(committed, e) \/ Parent(e) = committed
NextCommitUses ==
  Trees /\ "Has" /\ CommitNumbers /\ LogsAgree /\ KnownGrows /\ ProtectedAgree /\ NextIsProtected

EndedLogsOpen ==
  \A r \in Replicas :
    LET R == rep[r] IN
    R.status = "normal" /\ R.commit_max >= Len(R.log) /\ R.view < Span /\ ChangeOf(R.log) # 0 =>
      /\ ChangeOf(R.log) \in Views /\ ChangeOf(R.log) > Span /\ Born = 0
      /\ Has(committed, R.log) /\ Len(R.log) <= Known(MaxView) /\ (Opened => R.log = Opening)
EndedLogsOpenUses ==
  /\ Trees /\ "Has" /\ "IsCopy" /\ EmptyIsNoChange /\ BornLater /\ ChangesEnd /\ LogsFit /\ Starts
  /\ DecisionsInOrder /\ DecisionsAreTrue /\ OpeningIsCommitted /\ CommitNumbers /\ TipsAgree
  /\ EpochEnds /\ LateViewsHaveOpening

\* A quorum has not gone on from the primary's view, so the primary can still commit anything.
IsCurrent(r, Q) ==
  /\ IsPrimary(r) /\ IsIdle(rep[r]) /\ Cardinality(Q) >= ReplicationQuorum(rep[r].view)
  /\ \A q \in Q : acted[q] <= rep[r].view

NoLaterView ==
  \A r \in Replicas, w \in chosen : \A Q \in SUBSET Voters(rep[r].view) :
    IsCurrent(r, Q) => ~IsEarlier(rep[r].view, w)
NoLaterViewUses == "Covers" /\ "Protected" /\ PrimaryHasAll /\ StartsKeep

NotOpened ==
  \A r \in Replicas : \A Q \in SUBSET Voters(rep[r].view) :
    IsCurrent(r, Q) /\ Opened /\ rep[r].view < Span => Ends(rep[r].tip, rep[r].view)
NotOpenedUses ==
  /\ Trees /\ "Has" /\ EmptyIsNoChange /\ BornLater /\ Starts /\ Running /\ LogsFit /\ PrimaryHasAll
  /\ DecisionsInOrder /\ DecisionsAreTrue /\ OpeningIsCommitted /\ OpeningIsChange
  /\ LateViewsHaveOpening /\ NoLaterView

\* The voters of an entry's own epoch have committed it.
EpochOfEntries ==
  \A i \in 1..Len(committed) :
    LET v == ViewOf(Prefix(committed, i))
    IN v \in Views /\ IF i <= Known(MaxView) THEN v < Span ELSE v >= Span
EpochOfEntriesUses ==
  /\ Trees /\ "Has" /\ "SentBy" /\ EpochOpens /\ Starts /\ DecisionsInOrder /\ DecisionsAreTrue
  /\ OpeningIsCommitted /\ EpochEnds /\ TipsAreSent

DecidersAcked ==
  \A w \in Views : \A q \in decision[w].by, i \in 1..Known(w) :
    LET v == decision[w].view
    IN Protected(v, i) /\ i <= Acks(v, q) /\ Entry(v, i) = Prefix(committed, i)
DecidersAckedUses == Trees /\ "Has" /\ "Protected" /\ DecisionsAreTrue

\* While a quorum has not gone on to a later view, the primary knows of every commit.
NothingIsMissed ==
  \A r \in Replicas : \A Q \in SUBSET Voters(rep[r].view) :
    LET R == rep[r] IN
    IsCurrent(r, Q) /\ ~Ends(R.tip, R.view) =>
      Len(committed) <= Larger(R.commit_max, Len(start[R.view]))
NothingIsMissedUses ==
  /\ NoLaterView /\ NotOpened /\ Running /\ Starts /\ EpochOpens /\ PrimaryHasAll
  /\ DecisionsInOrder /\ DecisionsAreTrue /\ KnownFits

Lemmas ==
  /\ Trees /\ Reflexive /\ EmptyIsNoChange /\ PrimaryVotes /\ QuorumSizes /\ SameQuorums
  /\ ProtectedBelow /\ DecisionsAreProtected /\ KnownGrows /\ EpochEnds /\ EpochKeeps
  /\ LateViewsHaveOpening /\ OpeningKeeps /\ StartsHaveOpening /\ ViewsKeep /\ StartsHaveKnown
  /\ TipsHaveKnown /\ TipsAgree /\ KnownFits /\ UnstartedKnowNothing /\ PrimaryHasKnown
  /\ ProtectedAgree /\ PrefixesAreSent /\ CommittedAreSent /\ CopiesAreSent
  /\ PendingsHaveCommits /\ PendingsAgree /\ PendingsKeep /\ FencesHold /\ OpeningCloses
  /\ QuorumsMeet /\ SomeAreWhole /\ AllVotesProve /\ SomeVoteHas /\ WinnerIsLatest /\ WinnerIsCopy
  /\ WinnerCovers /\ CoversKnown /\ AttachedExtends /\ NoneIsAhead /\ ContinuedCovers
  /\ NeverDropped /\ ChangeIsOpening /\ OpeningIsChange /\ DecideCommits /\ DecideCuts
  /\ DecideKnows /\ DecideSpares /\ DecideCovers /\ AllSurvive /\ MergeIsRight
  /\ SentLater /\ FitsLater /\ CopiesFit /\ BasesAreInLogs /\ PendingsAreCommitted
  /\ NextIsProtected /\ NextCommit /\ DecidersAcked
  /\ EndedLogsOpen /\ NoLaterView /\ NotOpened /\ NothingIsMissed /\ Agreement /\ EpochOfEntries

-----------------------------------------------------------------------------
\* What each step leaves true.

CommitsStay ==
  /\ committed' = committed \/ (Has(committed', committed) /\ Known(LastView) < Known(LastView)')
  /\ \A v \in Views : Known(v) <= Known(v)'
CommitsStayUses == Trees /\ "Has"
CommitsStayUsesInCommit == DecisionsInOrder
CommitsStayUsesInMerge == MergeIsRight /\ AllSurvive

OpensOnce == Opened => \A log \in msgs'[Span].logs : log = Opening
OpensOnceUses == ChosenLogs
OpensOnceUsesInBeginEpoch == EndedLogsOpen /\ OpeningIsCommitted
OpensOnceUsesInBeginLead == Elects
OpensOnceUsesInBeginAdoptMerged == Elects

\* The log of a view changes only when its primary adds a prepare.
TipsGrow ==
  \A v \in chosen :
    /\ v \in chosen' /\ start'[v] = start[v]
    /\ Tip(v)' # Tip(v) =>
         /\ Has(Tip(v)', Tip(v)) /\ Len(Tip(v)') = Len(Tip(v)) + 1 /\ ViewOf(Tip(v)') = v
         /\ SentBy(Tip(v), v)' /\ ~Ends(Tip(v), v)
         /\ ChangeOf(Tip(v)') # 0 =>
              ChangeOf(Tip(v)') \in Views /\ ChangeOf(Tip(v)') > Span /\ v < Span
TipsGrowUses == ChosenLogs /\ Elects /\ OpensOnce
TipsGrowUsesInRequest ==
  Trees /\ "Has" /\ "Prefix" /\ "ViewOf" /\ "ChangeOf" /\ "SentBy" /\ LogsFit /\ PrimaryHasAll

NewLogs ==
  \A v \in Views \ chosen :
    IF v \in chosen' THEN Tip(v)' = start'[v] /\ SentBy(start'[v], v - 1) ELSE Tip(v)' = Tip(v)
NewLogsUses == ChosenLogs /\ MergesKeep
NewLogsUsesInRequest == Running /\ Starts
NewLogsUsesInBeginEpoch == EndedLogsOpen /\ CommittedAreSent /\ "SentBy"

EntriesStay == \A v \in Views, i \in Int : i <= Len(Tip(v)) => Entry(v, i)' = Entry(v, i)
EntriesStayUses == Trees /\ ChosenLogs /\ TipsGrow

TipsLengthen == \A v \in Views : Len(Tip(v)) <= Len(Tip(v)')
TipsLengthenUses == ChosenLogs /\ TipsGrow

\* A replica acknowledges only in its own view, and never below one in which it has acted.
NoLateAck ==
  \A r \in Replicas, v \in Views :
    /\ Acks(v, r) <= Acks(v, r)'
    /\ Acks(v, r) < Acks(v, r)' => acted[r] <= v /\ rep'[r].view = v /\ rep'[r].status = "normal"
NoLateAckUses == Trees /\ Roles /\ Pendings /\ Promises /\ PrimaryHasAll /\ AcksAreTrue

NoNewProtection == \A v \in Views, i \in Int : Protected(v, i)' => Protected(v, i)
NoNewProtectionUses == NoLateAck /\ "Protected"
NoNewProtectionUsesInDropAppends == PrimaryHasAll

CoversStay == \A log \in Log, w \in Views : Covers(log, w) => Covers(log, w)'
CoversStayUses ==
  ProtectedBelow /\ TipsGrow /\ EntriesStay /\ TipsLengthen /\ NoNewProtection /\ "Covers"
CoversStayUsesInRequest == Running

SentStay == \A e \in Log, v \in Views : SentBy(e, v) => SentBy(e, v)'
SentStayUses == Trees /\ "Has" /\ EntriesStay /\ "SentBy"

CopiesStay == \A log \in Log, v \in Views : IsCopy(log, v) => IsCopy(log, v)'
CopiesStayUses == Trees /\ "Has" /\ TipsGrow /\ "IsCopy"

FitsStay == \A log \in Log, v, w \in Views : Fits(log, v, w) => Fits(log, v, w)'
FitsStayUses ==
  Trees /\ "Has" /\ ChosenLogs /\ Elects /\ CommitsStay /\ TipsGrow /\ CopiesStay /\ "Fits"
FitsStayUsesInRequest == CommittedAreSent /\ "SentBy"

ChosenViews == chosen' \subseteq Views
ChosenViewsUses == Trees
ChosenViewsUsesInBeginEpoch == ChosenLogs /\ EndedLogsOpen /\ OpeningIsChange

ClosedStay == \A v \in Views : Closed(v) => Closed(v)'
ClosedStayUses == CommitsStay /\ TipsGrow /\ ChosenViews /\ "Closed"

HasNotAsked(R) == R.answers = {} /\ R.confirmations = {}
FencesStay ==
  \A r \in replaced', v \in Views :
    r \in Replicas /\ rep'[r].wiped /\ ~Fenced(r, v)' =>
      ~Fenced(r, v) /\ ~(Closed(v) /\ HasNotAsked(rep'[r]))
FencesStayUses ==
  /\ Roles /\ OneReplaced /\ Promises /\ CommitsStay /\ TipsGrow /\ ChosenViews /\ "Closed"
  /\ "Fenced"
FencesStayUsesInReceiveProbe == Trees /\ "Has" /\ LogsFit /\ PrimaryHasKnown

StepLemmas ==
  /\ CommitsStay /\ OpensOnce /\ TipsGrow /\ NewLogs /\ EntriesStay /\ TipsLengthen
  /\ NoLateAck /\ NoNewProtection /\ CoversStay /\ SentStay /\ CopiesStay /\ FitsStay
  /\ ChosenViews /\ ClosedStay /\ FencesStay

-----------------------------------------------------------------------------
\* What the proof of each conjunct of the invariant uses.

ShapesUses == Trees
ShapesUsesInBeginEpoch == ChosenLogs /\ EndedLogsOpen /\ OpeningIsChange
FewDamagedVotesUses == Shapes
OneReplacedUses == Shapes
RolesUses == Pendings
PendingsUses == Roles /\ Elects
AnswersUses == Roles
UndamagedUses == Shapes
WithoutCheckpointsUses == Shapes
EpochOpensUses == Pendings /\ ChosenLogs /\ Starts
BornLaterUses == Roles /\ Pendings /\ Elects
PromisesUses == Roles /\ Pendings /\ Elects
PromisesUsesInBeginAdopt == Trees /\ "Has" /\ WipedIsFenced /\ FencesHold
AnnouncementsUses == Pendings
ChosenLogsUses == Trees /\ "Has" /\ Elects /\ OpensOnce /\ TipsGrow /\ NewLogs
StartsUses == Pendings /\ ChosenLogs /\ Elects /\ Running /\ TipsGrow /\ NewLogs
StartsUsesInLead == PendingsFit /\ "IsCopy"
ChosenByPrimaryUses == PrimaryVotes /\ Promises /\ Elects
ElectsUses == Roles /\ Pendings /\ Promises /\ Starts /\ ChosenByPrimary /\ LogsFit
ElectsUsesInMerge == MergeIsRight
RunningUses == Roles /\ Pendings
OneStartUses == Pendings /\ ChosenLogs /\ Starts /\ Elects
OneStartUsesInBeginEpoch == OpensOnce
TipsAreSentUses ==
  Trees /\ ChosenLogs /\ TipsGrow /\ NewLogs /\ SentStay
TipsAreSentUsesInRequest == Running
TipsAreSentUsesInBeginLead == PrefixesAreSent /\ SentLater
TipsAreSentUsesInBeginAdoptMerged == PrefixesAreSent /\ SentLater
TipsAreSentUsesInBeginEpoch == PrefixesAreSent /\ SentLater
ChangesEndUses == Trees /\ "Has" /\ "SentBy" /\ ChosenLogs /\ TipsGrow /\ NewLogs
ChangesEndUsesInRequest == Running
BodiesAreSentUses == Trees /\ SentLater /\ SentStay
BodiesAreSentUsesInRequest == "Has" /\ "SentBy" /\ "ViewOf"
BodiesAreSentUsesInBeginAppend == TipsAreSent
BodiesAreSentUsesInBeginFill ==
  Roles /\ Elects /\ LogsFit /\ MergesKeep /\ PrefixesAreSent /\ CopiesAreSent
LogsFitUses ==
  /\ Trees /\ "Has" /\ "IsCopy" /\ Roles /\ Pendings /\ PendingsFit /\ FitsLater /\ CopiesFit
  /\ TipsGrow /\ FitsStay
LogsFitUsesInStoreAppend == "Fits"
LogsFitUsesInCreate == ChosenLogs
LogsFitUsesInWipe == ChosenLogs /\ "Fits"
LogsFitUsesInRestart ==
  /\ Reflexive /\ "Fits" /\ "SentBy" /\ ChosenLogs /\ BodiesAreSent /\ CommitNumbers /\ KnownGrows
PendingsFitUses == CommitsStay /\ CopiesStay
PendingsFitUsesInBeginLead == Trees /\ "Has" /\ "IsCopy" /\ Elects /\ MergesKeep /\ ChosenLogs'
PendingsFitUsesInBeginAdoptMerged ==
  Trees /\ "Has" /\ "IsCopy" /\ Elects /\ MergesKeep /\ ChosenLogs'
PendingsFitUsesInBeginAdopt ==
  Trees /\ "Has" /\ "IsCopy" /\ ChosenLogs /\ Starts /\ SentCommitsAreKnown
PendingsFitUsesInBeginEpoch ==
  Trees /\ "Has" /\ "IsCopy" /\ ChosenLogs /\ KnownGrows /\ OpeningIsChange /\ EndedLogsOpen
  /\ ChosenLogs'
VotesFitUses == CommitsStay /\ FitsStay
VotesFitUsesInSendVote == Roles /\ LogsFit /\ CommitNumbers /\ SentCommitsAreKnown /\ KnownGrows
VotesFitUsesInAbstain == Trees /\ "Has" /\ "Fits" /\ "IsCopy" /\ ChosenLogs
PrimaryHasAllUses == Trees /\ "Has" /\ Roles /\ Pendings /\ Elects /\ Running /\ LogsFit
PrimaryHasAllUsesInCreate == ChosenLogs /\ Starts /\ AcksAreTrue /\ CommitNumbers /\ KnownFits
PrimaryHasAllUsesInLead ==
  "IsCopy" /\ Starts /\ PendingsFit /\ CommitNumbers /\ KnownFits /\ UnstartedKnowNothing
AcksAreTrueUses == Roles /\ Pendings /\ Promises /\ TipsLengthen
AcksAreTrueUsesInStoreAppend == Trees /\ "Has" /\ "IsCopy" /\ ChosenByPrimary /\ Running /\ LogsFit
AcksAreTrueUsesInAcknowledge ==
  Trees /\ "Has" /\ "IsCopy" /\ ChosenLogs /\ Starts /\ Running /\ LogsFit
AcksAreTrueUsesInLead == Trees /\ "Has" /\ "IsCopy" /\ Elects /\ PendingsFit
DecisionsInOrderUses == CommitsStay
DecisionsInOrderUsesInCommit == Trees /\ NextCommit /\ "Has"
DecisionsAreTrueUses == CommitsStay /\ EntriesStay /\ TipsLengthen /\ NoLateAck
DecisionsAreTrueUsesInDropAppends == DecisionsInOrder /\ PrimaryHasKnown
DecisionsAreTrueUsesInCommit ==
  Trees /\ "Has" /\ "Protected" /\ Running /\ NextIsProtected /\ NextCommit
OpeningIsCommittedUses == CommitsStay /\ TipsGrow /\ Elects
OpeningIsCommittedUsesInCommit == Trees /\ "Has"
OpeningIsCommittedUsesInBeginEpoch == ChosenLogs /\ EndedLogsOpen
CommitNumbersUses ==
  /\ Trees /\ Roles /\ Pendings /\ Starts /\ Elects /\ PendingsFit /\ SentCommitsAreKnown
  /\ KnownGrows /\ UnstartedKnowNothing
SentCommitsAreKnownUses == CommitsStay /\ CommitNumbers'
LogsAgreeUses == Trees /\ CommitNumbers /\ KnownGrows /\ CommitsStay
LogsAgreeUsesInStoreAppend == "IsCopy" /\ LogsFit /\ TipsAgree
LogsAgreeUsesInLearnCommit == "IsCopy" /\ LogsFit /\ SentCommitsAreKnown /\ TipsAgree
LogsAgreeUsesInCommit == "Has" /\ NextCommit
LogsAgreeUsesInAdoptMerged == Pendings /\ PendingsAgree /\ CommitNumbers'
LogsAgreeUsesInLead == Pendings /\ PendingsAgree /\ CommitNumbers'
LogsAgreeUsesInAdopt == Pendings /\ PendingsAgree /\ CommitNumbers'
LogsAgreeUsesInEnterEpoch == PendingsFit /\ PendingsAgree /\ PendingsHaveCommits
InOrderUses == Trees /\ WithoutCheckpoints /\ InProgress /\ PendingsHaveCommits
InOrderUsesInStoreAppend == "Has" /\ LogsFit
InProgressUses == Trees /\ "Has" /\ InOrder /\ PendingsHaveCommits /\ CommitsStay
InProgressUsesInStoreAppend == LogsFit
InProgressUsesInBeginExecute == LogsAgree
InProgressUsesInBeginInstall == Elects
CheckpointsAreCommittedUses == Trees /\ "Has"
CheckpointsAreCommittedUsesInCommit == CommitsStay
CheckpointsAreCommittedUsesInMerge == CommitsStay
CheckpointsAreCommittedUsesInTakeCheckpoint == LogsAgree /\ InOrder
ReadoptsUses == Roles /\ Pendings /\ Answers
ReadoptsUsesInDropAppends == Trees /\ "Has" /\ LogsFit
ReadoptsUsesInBeginAdopt == "MayRecover"
ReadoptsUsesInReceiveProbe ==
  Trees /\ "Has" /\ LogsFit /\ CommitNumbers /\ KnownGrows /\ PrimaryHasKnown
ExecutedAreKeptUses == Trees /\ CommitNumbers /\ InOrder /\ InProgress /\ KnownGrows /\ CommitsStay
ExecutedAreKeptUsesInBeginExecute == LogsAgree
ExecutedAreKeptUsesInRepairHeaders == Agreement /\ BasesAreInLogs
ExecutedAreKeptUsesInLoseBody == "Has" /\ Undamaged /\ LogsAgree
ExecutedAreKeptUsesInAdoptMerged == PendingsHaveCommits /\ PendingsAreCommitted
ExecutedAreKeptUsesInLead == PendingsHaveCommits /\ PendingsAreCommitted
ExecutedAreKeptUsesInAdopt == PendingsHaveCommits /\ PendingsAreCommitted
ExecutedAreKeptUsesInEnterEpoch == PendingsHaveCommits /\ PendingsAreCommitted
LeaderHasBodiesUses == Trees /\ Pendings /\ InOrder
LeaderHasBodiesUsesInLoseBody == "Has" /\ Undamaged
LogsKeepUses ==
  Trees /\ "Has" /\ AcksAreTrue /\ InOrder /\ EntriesStay /\ NoNewProtection
LogsKeepUsesInStoreAppend == "IsCopy" /\ Roles /\ LogsFit /\ PrimaryHasAll
LogsKeepUsesInAcknowledge == "IsCopy" /\ Roles /\ LogsFit /\ LogsAgree /\ ExecutedAreKept
LogsKeepUsesInRepairHeaders == BasesAreInLogs
LogsKeepUsesInInstall == InProgress
LogsKeepUsesInLoseBody == Undamaged
LogsKeepUsesInAdoptMerged == PendingsKeep
LogsKeepUsesInAdopt == PendingsKeep
LogsKeepUsesInEnterEpoch == PendingsKeep
LogsKeepUsesInLead ==
  /\ "IsCopy" /\ Pendings /\ PendingsFit /\ LeaderHasBodies /\ PendingsHaveCommits /\ PendingsAgree
  /\ PendingsKeep /\ ExecutedAreKept
LogsKeepUsesInRestart == Roles /\ Undamaged /\ IntactsKeep /\ PendingsKeep
IntactsKeepUses == Roles /\ AcksAreTrue /\ EntriesStay /\ NoNewProtection
IntactsKeepUsesInRestart == Trees /\ LogsKeep
AnswersKeepUses == Pendings /\ Answers /\ NoNewProtection
AnswersKeepUsesInAcknowledge == Trees /\ "Has" /\ LogsFit /\ Readopts
AnswersKeepUsesInReceiveProbe == "Protected" /\ PrimaryHasAll /\ AcksAreTrue
AnswersKeepUsesInBeginAdopt ==
  Trees /\ "Has" /\ "MayRecover" /\ Roles /\ Promises /\ AcksAreTrue /\ LogsKeep
VotesKeepUses == Announcements /\ AcksAreTrue /\ EntriesStay /\ NoLateAck /\ NoNewProtection
VotesKeepUsesInSendVote == Trees /\ "Has" /\ WithoutCheckpoints /\ InOrder /\ LogsKeep
MergesKeepUses == Roles /\ Pendings /\ Elects /\ CommitsStay /\ CoversStay /\ SentStay
MergesKeepUsesInMerge == MergeIsRight
StartsKeepUses == MergesKeep /\ CoversStay
StartsKeepUsesInBeginEpoch == Trees /\ "Has" /\ "Covers" /\ Shapes'
EarlierViewsClosedUses == ClosedStay
EarlierViewsClosedUsesInAcknowledge ==
  PrimaryVotes /\ Roles /\ Starts /\ ChosenByPrimary /\ Running
EarlierViewsClosedUsesInSendVote ==
  "Closed" /\ SameQuorums /\ EpochOpens /\ Announcements /\ OpeningCloses
EarlierViewsClosedUsesInAbstain ==
  "Closed" /\ SameQuorums /\ EpochOpens /\ Promises /\ Announcements /\ OpeningCloses
WipedIsFencedUses == Roles /\ Promises /\ EarlierViewsClosed /\ FencesStay
ReadsWaitUses == Roles /\ Promises
ReadsWaitUsesInReceiveRead == PrimaryVotes /\ ChosenLogs /\ Starts /\ Running /\ NothingIsMissed
FreshReadsUses == ReadsWait

\* What shows that each expression has a value.
DefinedUses == Trees /\ PrimaryVotes /\ "IsBallot" /\ Roles /\ BodiesAreSent
AdoptMergedDefinedUses == Elects
ReceiveReadDefinedUses == ChosenLogs /\ Starts /\ Running
BeginAdoptDefinedUses == ChosenLogs /\ Starts
BeginEpochDefinedUses == ChosenLogs /\ OpeningIsChange /\ EndedLogsOpen
StartsDefinedUses == "Primary"
ChosenByPrimaryDefinedUses == "Primary"
ChangesEndDefinedUses == "Prefix"

AgreementUses ==
  Trees /\ "Has" /\ Reflexive /\ CommitNumbers /\ LogsAgree /\ InProgress /\ KnownGrows
KeepsCommittedUses ==
  Trees /\ "Has" /\ ChosenLogs /\ DecisionsInOrder /\ SentCommitsAreKnown /\ StartsHaveKnown
CommittedAreKeptUses ==
  /\ Trees /\ "Has" /\ LargerSetsCountMore /\ SameQuorums /\ DecisionsInOrder
  /\ DecisionsAreTrue /\ LogsKeep /\ DecidersAcked /\ EpochOfEntries
===============================================================================
