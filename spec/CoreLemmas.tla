------------------------------ MODULE CoreLemmas ------------------------------
(* What follows from the invariant of Core within one state. The solver proves each    *)
(* lemma from the facts that its list of Uses names. CoreProof has the steps.          *)
EXTENDS CoreInvariant, SetFacts

VotersOverlap == \A Whole \in SUBSET Replicas : Overlap(Whole)
LargerSetsCountMore == Monotone(Replicas)
\* If All is as large as Whole, it has a member of each set that a smaller set leaves out.
Outnumber(Whole) ==
  \A All, A \in SUBSET Whole, B \in SUBSET Replicas :
    Cardinality(All) = Cardinality(Whole) /\ Cardinality(A) > Cardinality(B) =>
      (A \cap All) \ B # {}
VotersOutnumber == \A Whole \in SUBSET Replicas : Outnumber(Whole)
Axioms == VotersOverlap /\ LargerSetsCountMore /\ VotersOutnumber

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
PrimaryVotesUses == "Primary" /\ "VotersFrom"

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
  \A v \in Views, e \in Log : Has(Tip(v), e) /\ ChangeOf(e) # 0 =>
    /\ ChangeOf(e) \in Views /\ ViewOf(e) < First(ChangeOf(e))
    /\ v < First(ChangeOf(e)) => Tip(v) = e
EpochEndsUses == Trees /\ "Has" /\ EmptyIsNoChange /\ ChangesEnd

EndingsAreProtected ==
  \A v \in Views : Over(v) =>
    /\ ending[v].view \in chosen /\ Protected(ending[v].view, ending[v].op)
    /\ Entry(ending[v].view, ending[v].op) = Final(v) /\ Has(committed, Final(v))
EndingsAreProtectedUses == Trees /\ "Protected" /\ Starts /\ OneChain

HasIsTransitive == \A a, b, c \in Log : Has(a, b) /\ Has(b, c) => Has(a, c)
HasIsTransitiveUses == Trees /\ "Has"

PrefixesAreOrdered == \A a, b, c \in Log : Has(a, b) /\ Has(a, c) /\ Len(c) <= Len(b) => Has(b, c)
PrefixesAreOrderedUses == Trees /\ "Has"

EpochKeeps ==
  \A v \in Views, w \in chosen, i \in Int :
    Protected(v, i) /\ First(w) <= v /\ v < w => i <= Len(Tip(v)) /\ Has(start[w], Entry(v, i))
EpochKeepsUses == StartsKeep /\ ProtectedBelow /\ "Covers"

LateViewsAreFinal == \A v \in chosen : Over(v) /\ ending[v].view <= v => Tip(v) = Final(v)
LateViewsAreFinalUses ==
  HasIsTransitive /\ ChosenLogs /\ OneChain /\ EndingsAreProtected /\ EpochEnds /\ EpochKeeps

FinalKeeps ==
  \A v \in chosen, i \in Int :
    Protected(v, i) /\ Over(v) /\ i <= Len(Tip(v)) => Has(Final(v), Entry(v, i))
FinalKeepsUses ==
  /\ Trees /\ "Has" /\ ChosenLogs /\ OneChain /\ EndingsAreProtected /\ ProtectedBelow /\ EpochKeeps
  /\ LateViewsAreFinal

OpeningsHaveFinals ==
  \A v \in Views, w \in chosen : Over(v) /\ v < w /\ First(w) = w => Has(start[w], Final(v))
OpeningsHaveFinalsUses ==
  PrefixesAreOrdered /\ OpeningIsCommitted /\ OneChain /\ OpeningsGrow /\ EndingsAreProtected

OpeningKeeps ==
  \A v, w \in Views, i \in Int :
    Protected(v, i) /\ Opened(w) /\ v < First(w) /\ i <= Len(Tip(v)) => Has(Opening(w), Entry(v, i))
OpeningKeepsUses ==
  /\ HasIsTransitive /\ EpochOpens /\ NewestIsLast /\ BornLater /\ ChosenLogs /\ ProtectedBelow
  /\ FinalKeeps /\ OpeningsHaveFinals

StartsHaveOpening == \A w \in chosen : Opened(w) /\ Has(start[w], Opening(w))
StartsHaveOpeningUses == StartsKeep /\ "Covers"

\* Each view starts with the protected ops of all earlier views, in any epoch.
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

HeadersAreTrue ==
  \A e \in Log, v \in Views : CalledCommitted(e, v) => Has(committed, e) /\ Len(e) <= Known(v)
HeadersAreTrueUses ==
  /\ Trees /\ "Has" /\ "CalledCommitted" /\ ChosenLogs /\ SentCommitsAreKnown /\ KnownGrows
  /\ TipsAgree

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

EndedViewsEnd == \A v \in chosen : Ended(v) => Len(Tip(v)) = ending[v].op /\ Ends(Tip(v), v)
EndedViewsEndUses ==
  Trees /\ "Has" /\ OneChain /\ EndingsAreProtected /\ ChangesEnd /\ TipsAgree /\ KnownFits

FencesHold ==
  \A r \in Replicas, v \in Views, log \in Log :
    MayRecover(rep[r], v, log) /\ rep[r].wiped /\ msgs[v].starts > 0 /\ Has(Tip(v), log) =>
      v >= rep[r].abstained /\ ~Fenced(r, v)
FencesHoldUses ==
  /\ Trees /\ "Has" /\ "MayRecover" /\ "Fenced" /\ VotersOverlap
  /\ Roles /\ PrimaryVotes /\ Answers /\ BornLater /\ Starts /\ EpochOpens /\ EndedViewsEnd

RecallsHold ==
  \A r \in Replicas, v \in Views : IsOldCopy(rep[r]) /\ KnowsView(rep[r], v) => ~Fenced(r, v)
RecallsHoldUses ==
  /\ "KnowsView" /\ "Fenced" /\ "ViewChangeQuorum" /\ "ReplicationQuorum" /\ VotersOverlap
  /\ "NackQuorum" /\ PrimaryVotes /\ RecallsInNewestEpoch

OpeningCloses == \A v \in Views : v < newest => Closed(v)
OpeningClosesUses ==
  /\ PrimaryVotes /\ Starts /\ ChosenByPrimary /\ KnownGrows /\ OneChain /\ ActedAtFrontier
  /\ EarlierViewsClosed /\ "Closed"

\* Lemmas about a merge of the votes D for a view w that has no log yet.

Merges(D, w) == IsBallot(D, w) /\ w > 0 /\ w \notin chosen
IsEarlier(v, w) == First(w) <= v /\ v < w
Vouches(m, w, v, i) == Acks(v, m.from) >= i /\ (~m.untrusted \/ m.from \notin marred[w])

QuorumsMeet ==
  \A w, v \in Views, i \in Int : \A S \in SUBSET Voters(w) :
    /\ Protected(v, i) /\ IsEarlier(v, w)
    /\ Cardinality(S) >= Smaller(ViewChangeQuorum(w), NackQuorum(w))
    => \E q \in S : acted[q] <= v \/ Acks(v, q) >= i
QuorumsMeetUses == VotersOverlap /\ QuorumSizes /\ SameQuorums /\ "Protected"

SomeAreWhole ==
  \A w, v \in Views, i \in Int : \A D \in SUBSET msgs[w].votes :
    IsBallot(D, w) /\ Protected(v, i) /\ IsEarlier(v, w) /\ AllVoted(D, w) =>
      \E m \in D : m.from \notin DamagedVoters(w) /\ Acks(v, m.from) >= i
SomeAreWholeUses ==
  /\ VotersOutnumber /\ FewDamagedVotes /\ SameQuorums /\ Announcements
  /\ "Protected" /\ "DamagedVoters"

\* If all have voted, one of them proves the body of each protected op.
AllVotesProve ==
  \A w, v \in Views, i \in Int : \A D \in SUBSET msgs[w].votes :
    IsBallot(D, w) /\ Protected(v, i) /\ IsEarlier(v, w) /\ AllVoted(D, w) =>
      \E m \in D : Vouches(m, w, v, i) /\ (i <= m.commit \/ Entry(v, i) \in m.stored)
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

OpeningIsChange ==
  \A w \in Views : Opened(w) =>
    /\ Len(Opening(w)) <= Known(First(w))
    /\ IF First(w) <= First(Born) THEN Opening(w) = <<>>
       ELSE /\ Opening(w) # <<>> /\ ChangeOf(Opening(w)) \in Views
            /\ First(ChangeOf(Opening(w))) = First(w)
OpeningIsChangeUses == NewestIsLast /\ KnownGrows /\ OpeningIsCommitted

\* No view of an earlier epoch has gone beyond an opening log.
OpeningsAreLast ==
  \A v, w \in Views :
    Opened(w) /\ v < First(w) /\ Entry(v, Len(Opening(w))) = Opening(w) => Tip(v) = Opening(w)
OpeningsAreLastUses == Trees /\ BornLater /\ ChangesEnd /\ OpeningIsChange

ChangeIsOpening ==
  \A log \in Log, w \in Views, i \in Int :
    LET change == ChangeOf(Prefix(log, i)) IN
    Covers(log, w) /\ SentBy(log, w - 1) /\ w > 0 /\ i <= Len(log) /\ change # 0 =>
      (First(change) = First(w) => i <= Len(Opening(w)))
ChangeIsOpeningUses ==
  /\ Trees /\ "Has" /\ "Covers" /\ "SentBy" /\ EmptyIsNoChange /\ BornLater /\ EpochEnds
  /\ HasIsTransitive /\ PrefixesAreSent /\ OpeningIsChange /\ OpeningsAreLast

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
         M.commit \in 0..Known(w) /\ Len(Opening(w)) <= M.commit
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

RepairedAreSafe ==
  \A r \in Replicas, i \in Int :
    IsRepaired(rep[r]) /\ i <= Len(rep[r].log) => Safe(rep[r], Prefix(rep[r].log, i))
RepairedAreSafeUses == Trees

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

KnowsEnd(R) == R.status = "normal" /\ R.commit_max >= Len(R.log) /\ R.view < First(ChangeOf(R.log))

EndedLogsAreTips ==
  \A r \in Replicas :
    LET R == rep[r] IN
    KnowsEnd(R) => /\ R.view \in chosen /\ R.log # <<>> /\ R.log = Tip(R.view)
                   /\ ChangeOf(R.log) \in Views /\ Has(committed, R.log)
                   /\ Len(R.log) = Known(R.view) /\ R.view >= First(Born) /\ Opened(R.view)
EndedLogsAreTipsUses ==
  /\ Trees /\ "Has" /\ "IsCopy" /\ EmptyIsNoChange /\ EpochOpens /\ BornLater /\ LogsFit
  /\ CommitNumbers /\ TipsAgree /\ KnownFits /\ EpochEnds

\* In an epoch that is over, such a log has opened the next epoch already.
EndedLogsOpen ==
  \A r \in Replicas :
    LET R == rep[r] IN
    KnowsEnd(R) /\ R.view < newest => Opened(ChangeOf(R.log)) /\ Opening(ChangeOf(R.log)) = R.log
EndedLogsOpenUses ==
  PrefixesAreOrdered /\ OneChain /\ EndingsAreProtected /\ EpochEnds /\ EndedLogsAreTips

\* A view of the log's own epoch has committed its change.
EndedLogsAreNew ==
  \A r \in Replicas :
    LET R == rep[r] IN
    KnowsEnd(R) => /\ Len(Opening(R.view)) < Len(R.log)
                   /\ First(decision[R.view].view) = First(R.view)
                   /\ Tip(decision[R.view].view) = R.log
EndedLogsAreNewUses ==
  /\ Trees /\ "Has" /\ ChosenLogs /\ ChangesEnd /\ DecisionsInOrder /\ DecisionsAreTrue
  /\ StartsHaveOpening /\ StartsHaveKnown /\ OpeningIsChange /\ EndedLogsAreTips

\* Most obligations of BeginEpoch need these together.
OpeningFacts ==
  ChosenLogs /\ NewestIsLast /\ OpeningIsCommitted /\ EndedLogsAreTips /\ EndedLogsOpen
OpeningFactsUses ==
  ChosenLogs /\ NewestIsLast /\ OpeningIsCommitted /\ EndedLogsAreTips /\ EndedLogsOpen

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
    IsCurrent(r, Q) /\ rep[r].view < newest => Ends(rep[r].tip, rep[r].view)
NotOpenedUses ==
  /\ Trees /\ "Has" /\ EmptyIsNoChange /\ BornLater /\ Starts /\ Running /\ LogsFit /\ PrimaryHasAll
  /\ EpochOpens /\ OneChain /\ LateViewsAreFinal /\ NoLaterView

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
  /\ NoLaterView /\ NotOpened /\ Running /\ Starts /\ NewestIsLast /\ PrimaryHasAll
  /\ DecisionsInOrder /\ DecisionsAreTrue /\ KnownFits

Lemmas ==
  /\ Trees /\ Reflexive /\ EmptyIsNoChange /\ PrimaryVotes /\ QuorumSizes /\ SameQuorums
  /\ ProtectedBelow /\ DecisionsAreProtected /\ KnownGrows /\ EpochEnds /\ EpochKeeps
  /\ EndingsAreProtected /\ HasIsTransitive /\ PrefixesAreOrdered /\ LateViewsAreFinal /\ FinalKeeps
  /\ OpeningsHaveFinals /\ OpeningKeeps /\ StartsHaveOpening /\ ViewsKeep /\ StartsHaveKnown
  /\ TipsHaveKnown /\ TipsAgree /\ HeadersAreTrue /\ KnownFits /\ UnstartedKnowNothing
  /\ PrimaryHasKnown /\ ProtectedAgree /\ PrefixesAreSent /\ CommittedAreSent /\ CopiesAreSent
  /\ PendingsHaveCommits /\ PendingsAgree /\ PendingsKeep /\ EndedViewsEnd /\ FencesHold /\ RecallsHold
  /\ OpeningCloses /\ QuorumsMeet /\ SomeAreWhole /\ AllVotesProve /\ SomeVoteHas /\ WinnerIsLatest
  /\ WinnerIsCopy /\ WinnerCovers /\ CoversKnown /\ AttachedExtends /\ NoneIsAhead
  /\ ContinuedCovers /\ NeverDropped /\ OpeningIsChange /\ OpeningsAreLast /\ ChangeIsOpening
  /\ DecideCommits /\ DecideCuts /\ DecideKnows /\ DecideSpares /\ DecideCovers /\ AllSurvive
  /\ MergeIsRight /\ SentLater /\ FitsLater /\ CopiesFit /\ BasesAreInLogs /\ PendingsAreCommitted
  /\ RepairedAreSafe /\ NextIsProtected /\ NextCommit /\ DecidersAcked /\ EndedLogsAreTips
  /\ EndedLogsAreNew /\ EndedLogsOpen /\ OpeningFacts /\ NoLaterView /\ NotOpened /\ NothingIsMissed
  /\ Agreement
===============================================================================
