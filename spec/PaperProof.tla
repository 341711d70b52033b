------------------------------ MODULE PaperProof ------------------------------
(* An inductive invariant of Paper. It shows that all five invariants of Paper   *)
(* hold for any number of replicas, requests, views and crashes, with or without *)
(* a disk. `viewstamp prove Paper` checks it. docs/specs/proof-modules.md        *)
(* describes the parts of a proof module.                                        *)
EXTENDS Paper, SetFacts, Integers

\* The constants for which the proof holds.
Scope == /\ N \in Nat \ {0} /\ Durable \in BOOLEAN
         /\ MaxRequest \in Nat /\ MaxView \in Nat /\ MaxCrash \in Nat /\ Bugs = {}

Logs == Seq(Int)
Messages ==
  [kind : {"Prepare", "PrepareOK", "Commit", "StartViewChange", "StartView"},
   from : Replicas, view : Int, log : Logs] \cup
  [kind : {"DoViewChange"}, from : Replicas, view : Int, log : Logs, last_normal : Int]
Answers == [kind : {"RecoveryResponse"}, from : Replicas, view : Int, log : Logs]

Shapes == /\ status \in [Replicas -> {"normal", "view_change", "recovering"}]
          /\ view \in [Replicas -> Nat] /\ last_normal \in [Replicas -> Nat]
          /\ log \in [Replicas -> Logs] /\ commit \in [Replicas -> Nat]
          /\ table \in [Replicas -> SUBSET Int]
          /\ answers \in [Replicas -> SUBSET Answers]
          /\ sent \in SUBSET Messages /\ crashes \in Nat

QuorumsOverlap == Overlap(Replicas)
RequestsCount == CountsValues(Logs, LAMBDA l : Requests(l))
Axioms == QuorumsOverlap /\ RequestsCount

-----------------------------------------------------------------------------
\* A primary's Prepare and StartView are also its own acknowledgements.
Acks == {m \in sent : m.kind \in {"Prepare", "StartView", "PrepareOK"}}
Acked(r, v, l) == \E a \in Acks : a.from = r /\ a.view = v /\ IsPrefix(l, a.log)
Votes == {m \in sent : m.kind = "DoViewChange"}
Quorums == {Q \in SUBSET Replicas : Cardinality(Q) >= Quorum}
FromPrimary(r) == {m \in answers[r] : m.from = Primary(m.view)}

\* Each copy of a view's log, wherever it is kept.
Copy(v, l) == [view |-> v, log |-> l]
Copies == {Copy(m.view, m.log) : m \in Acks} \cup {Copy(m.last_normal, m.log) : m \in Votes}
            \cup {Copy(last_normal[r], log[r]) : r \in Replicas}
            \cup UNION {{Copy(m.view, m.log) : m \in FromPrimary(r)} : r \in Replicas}
Agree(a, b) == IsPrefix(a, b) \/ IsPrefix(b, a)

\* Log l of view v includes what a acknowledged, or comes from a later view.
Covers(v, l, a) == a.view <= v /\ (a.view = v => IsPrefix(a.log, l))

\* Log l can still commit in view v: no member of some quorum has left v without it.
MayCommit(v, l) == \E Q \in Quorums : \A r \in Q : view[r] <= v \/ Acked(r, v, l)

Named == {"MayCommit", "IsPrefix", "Requests", "Distinct"}

-----------------------------------------------------------------------------
\* The invariant.

StatusFits ==
  \A r \in Replicas : /\ status[r] = "normal" => last_normal[r] = view[r]
                      /\ status[r] = "view_change" => last_normal[r] < view[r]
                      /\ status[r] = "recovering" => commit[r] = 0

\* No replica returns to a view below one in which it has acknowledged or voted.
ViewsGrow == \A m \in Acks \cup Votes : m.view <= view[m.from]

\* A view has a log only once its primary has started it, and the primary has all of it.
PrimaryAhead ==
  \A a \in Copies :
    LET p == Primary(a.view)
    IN /\ a.view <= view[p]
       /\ a.view = view[p] /\ status[p] # "recovering" => Leads(p) /\ IsPrefix(a.log, log[p])

\* The copies of a view's log extend each other.
OneChain == \A a, b \in Copies : a.view = b.view => Agree(a.log, b.log)

\* A primary has acknowledged its own log.
PrimaryAcked == \A p \in Replicas : Leads(p) /\ log[p] # <<>> => Acked(p, view[p], log[p])

\* A replica's log covers its acknowledgements, unless it is recovering.
LogCovers ==
  \A a \in Acks : status[a.from] # "recovering" => Covers(last_normal[a.from], log[a.from], a)

\* A vote covers the voter's acknowledgements of earlier views.
VoteCovers ==
  \A m \in Votes : \A a \in Acks :
    a.from = m.from /\ a.view < m.view => Covers(m.last_normal, m.log, a)

\* A primary's answer covers what the recovering replica acknowledged in that view.
AnswerCovers ==
  \A r \in Replicas :
    /\ \A m \in answers[r] : status[r] = "recovering" /\ m.from # r
    /\ \A m \in FromPrimary(r), a \in Acks :
         a.from = r /\ a.view = m.view => IsPrefix(a.log, m.log)

\* The heart of the proof: each copy of a view's log has all that may commit in earlier views.
NothingLost ==
  \A a \in Copies, v \in Nat, l \in Logs : MayCommit(v, l) /\ v < a.view => IsPrefix(l, a.log)

\* A quorum has acknowledged each commit in its view.
CommitsAcked ==
  \A c \in Commits : c.view >= 0 /\ \E Q \in Quorums : \A r \in Q : Acked(r, c.view, c.log)

CommitsPossible == \A c \in Commits : c.view >= 0 /\ MayCommit(c.view, c.log)

\* What a replica has executed was committed, no later than in the view of its log.
ExecutedCommitted ==
  \A r \in Replicas :
    /\ commit[r] <= Len(log[r])
    /\ commit[r] > 0 => \E c \in Commits : /\ c.view <= last_normal[r]
                                           /\ IsPrefix(Prefix(log[r], commit[r]), c.log)

TableExact == \A r \in Replicas : table[r] = Requests(log[r])
NoRepeats == \A a \in Copies : Distinct(a.log)

Inductive == /\ Shapes /\ StatusFits /\ ViewsGrow /\ PrimaryAhead /\ OneChain /\ PrimaryAcked
             /\ LogCovers /\ VoteCovers /\ AnswerCovers /\ NothingLost /\ CommitsAcked
             /\ CommitsPossible /\ ExecutedCommitted /\ TableExact /\ NoRepeats

Safety == Agreement /\ CommittedSurvive /\ AcknowledgedKept /\ AtMostOnce /\ NoRequestIgnored

-----------------------------------------------------------------------------
\* Lemmas follow from Inductive, and StepLemmas from Inductive and a step.

Prefixes ==
  \A a, b \in Logs : IsPrefix(a, b) <=> Len(a) <= Len(b) /\ \A i \in 1..Len(a) : a[i] = b[i]
CommitsInChain == \A c \in Commits, a \in Copies : a.view = c.view => Agree(c.log, a.log)
CommitsInLater == \A c \in Commits, a \in Copies : a.view > c.view => IsPrefix(c.log, a.log)
CommitsAgree == \A c, d \in Commits : Agree(c.log, d.log)
Lemmas == Prefixes /\ CommitsInChain /\ CommitsInLater /\ CommitsAgree

NoNewChance == \A v \in Nat, l \in Logs : MayCommit(v, l)' => MayCommit(v, l)
StepLemmas == NoNewChance

-----------------------------------------------------------------------------
\* What the proof of each conjunct and lemma uses.

ShapesUses == Shapes
StatusFitsUses == Shapes
PrefixesUses == "IsPrefix"
ViewsGrowUses == StatusFits
PrimaryAheadUses == Prefixes /\ StatusFits /\ AnswerCovers
OneChainUses == Prefixes /\ StatusFits /\ PrimaryAhead
PrimaryAckedUses == Prefixes /\ AnswerCovers
LogCoversUses == Prefixes /\ StatusFits /\ ViewsGrow /\ OneChain /\ AnswerCovers
VoteCoversUses == Prefixes /\ StatusFits /\ ViewsGrow /\ LogCovers
AnswerCoversUses == Prefixes /\ StatusFits /\ PrimaryAhead
NothingLostUses == Prefixes /\ StatusFits /\ NoNewChance
NothingLostUsesInStartView ==
  /\ QuorumsOverlap /\ ViewsGrow /\ OneChain /\ LogCovers /\ VoteCovers /\ "MayCommit"
CommitsAckedUses == Prefixes /\ StatusFits /\ OneChain /\ PrimaryAcked
ExecutedCommittedUses == Prefixes /\ StatusFits /\ OneChain /\ CommitsInChain /\ CommitsInLater
ExecutedCommittedUsesInStartView == CommitsPossible' /\ NothingLost'
TableExactUses == "Requests" /\ Prefixes /\ StatusFits /\ OneChain
NoRepeatsUses == "Requests" /\ "Distinct" /\ Prefixes /\ TableExact
CommitsPossibleUses == CommitsAcked' /\ "MayCommit"
CommitsInChainUses == Prefixes /\ QuorumsOverlap /\ CommitsAcked /\ OneChain
CommitsInLaterUses == CommitsPossible /\ NothingLost
CommitsAgreeUses ==
  /\ Prefixes /\ QuorumsOverlap /\ CommitsAcked /\ CommitsInChain /\ CommitsInLater
NoNewChanceUses == StatusFits /\ "MayCommit"
AgreementUses == Prefixes /\ ExecutedCommitted /\ CommitsAgree
CommittedSurviveUses == CommitsInLater
AcknowledgedKeptUses == StatusFits /\ LogCovers
AtMostOnceUses ==
  /\ "Requests" /\ "Distinct" /\ RequestsCount /\ Prefixes /\ QuorumsOverlap /\ CommitsAcked
  /\ NoRepeats
NoRequestIgnoredUses == TableExact
=============================================================================
