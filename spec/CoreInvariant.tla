----------------------------- MODULE CoreInvariant -----------------------------
(* The inductive invariant of Core, and the history that it reads. CoreProof has the     *)
(* scope, the lemmas and the hints for the solver. docs/vsr/verification.md gives        *)
(* the argument in words.                                                                *)
(*                                                                                       *)
(* Its centre is Protected. Suppose that replicas 0 and 1 of three have acknowledged op  *)
(* 7 in view 0, and that the primary has not counted them yet. It may do so at any time, *)
(* even after view 1 has started. So view 1 must already start with op 7. An op is       *)
(* protected for as long as its view has committed it or still can. No step protects an  *)
(* op that was not protected before.                                                     *)
EXTENDS Core, Integers

\* No action of Core reads these variables.
VARIABLES chosen,    \* The views for which a log has been chosen.
          start,     \* That log.
          decision,  \* For each view: the highest commit in that view or an earlier one. It has
                     \* the op, the view, and the replicas whose acknowledgements it counted.
          newest,    \* The first view of the newest epoch that has an opening log.
          ending,    \* For each view of an earlier epoch: the commit that has ended that epoch.
          given_up,  \* For each view: the first op that its primary has sent and then dropped
                     \* for lack of space, or 0.
          acted,     \* The highest view in which each replica has voted or acknowledged, or in
                     \* which it has been together with a quorum.
          frontier,  \* The highest view in which a quorum has been at the same time.
          present,   \* For each replica: the voters that were in its view when it last asked them.
          forgotten, \* The highest view that a lost disk had reached.
          hasty,     \* A vote without a seal may have counted the announcement of a lost disk.
          damaged,   \* The replicas that may have lost an op to a fault, and are not repaired yet.
          marred     \* For each view: the replicas that were damaged when they voted in it.

Tip(v) == msgs[v].tip
Acks(v, r) == msgs[v].acks[r]
Entry(v, i) == Prefix(Tip(v), i)
\* The highest op that view v or an earlier one has committed.
Known(v) == decision[v].op
\* The epoch of view v has its opening log. That of epoch 0 is empty.
Opened(v) == First(v) \in chosen
Opening(v) == start[First(v)]
\* The group has run in the epoch of view v and has left it, or has passed over that epoch.
Over(v) == v < newest /\ Opened(v) /\ v >= First(Born)
Skipped(v) == v < newest /\ ~Over(v)
\* The log with which an epoch that is over has ended.
Final(v) == Tip(ending[v].view)

HistoryInit ==
  /\ chosen = {0} /\ start = [v \in Views |-> <<>>] /\ given_up = [v \in Views |-> 0]
  /\ decision = [v \in Views |-> [op |-> 0, view |-> 0, by |-> {}]]
  /\ acted = [r \in Replicas |-> 0] /\ frontier = 0 /\ present = [r \in Replicas |-> {}]
  /\ forgotten = 0 /\ hasty = FALSE /\ damaged = {} /\ marred = [v \in Views |-> {}]
  /\ newest = 0 /\ ending = [v \in Views |-> [op |-> 0, view |-> 0, by |-> {}]]

Raised(views, r, v) == [views EXCEPT ![r] = Larger(@, v)]
\* The first log that a replica begins to write for a view is that view's log.
ChosenWith(p) == chosen \cup {p.log_view}
StartWith(p) == [start EXCEPT ![p.log_view] = IF p.log_view \in chosen THEN @ ELSE p.log]

HistoryOfDropAppends(r) ==
  given_up' = [given_up EXCEPT ![rep[r].view] = IF IsPrimary(r) THEN Len(rep[r].log) + 1 ELSE @]
HistoryOfAcknowledge(r) == acted' = Raised(acted, r, rep[r].view)
HistoryOfCommit(r) ==
  decision' =
    LET v == rep[r].view
        op == rep[r].commit_max + 1
        new == [op |-> op, view |-> v, by |-> { q \in Voters(v) : Acks(v, q) >= op }]
    IN [w \in Views |-> IF v <= w /\ Known(w) < op THEN new ELSE decision[w]]

\* The voters whose present disk has reached view v.
Reached(v) == { q \in Voters(v) : ~rep[q].wiped /\ rep[q].promised >= v }
IsReached(v) == Cardinality(Reached(v)) >= ViewChangeQuorum(v)
ActedWith(v) ==
  [q \in Replicas |-> IF IsReached(v) /\ q \in Reached(v) THEN Larger(acted[q], v) ELSE acted[q]]
FrontierWith(v) == IF IsReached(v) THEN Larger(frontier, v) ELSE frontier
HastyWith(v) == hasty \/ ((~Seals \/ Upgrades) /\ frontier < v /\ v <= forgotten)

HistoryOfBeginSeal(r) ==
  /\ acted' = ActedWith(rep[r].view) /\ frontier' = FrontierWith(rep[r].view)
  /\ present' = [present EXCEPT ![r] = Reached(rep[r].view)]
HistoryOfSendVote(r) ==
  /\ acted' = Raised(ActedWith(rep[r].view), r, rep[r].view)
  /\ frontier' = FrontierWith(rep[r].view) /\ hasty' = HastyWith(rep[r].view)
  /\ marred' = [marred EXCEPT ![rep[r].view] = IF r \in damaged THEN @ \cup {r} ELSE @]
HistoryOfAbstain(r) ==
  /\ acted' = Raised(ActedWith(rep'[r].abstained), r, rep'[r].abstained)
  /\ frontier' = FrontierWith(rep'[r].abstained) /\ hasty' = HastyWith(rep'[r].abstained)
  /\ marred' = [v \in Views |-> IF r \in damaged /\ v <= rep'[r].abstained
                                THEN marred[v] \cup {r} ELSE marred[v]]
HistoryOfBeginAdoptMerged(r) ==
  chosen' = ChosenWith(rep'[r].pending) /\ start' = StartWith(rep'[r].pending)
HistoryOfBeginLead(r) ==
  chosen' = ChosenWith(rep'[r].pending) /\ start' = StartWith(rep'[r].pending)
HistoryOfBeginEpoch(r) ==
  /\ chosen' = ChosenWith(rep'[r].pending) /\ start' = StartWith(rep'[r].pending)
  /\ newest' = Larger(newest, rep'[r].pending.log_view)
  /\ ending' = [v \in Views |-> IF v < newest THEN ending[v] ELSE decision[rep[r].view]]
AreHarmless(faults) == \A f \in faults : f = "cache" /\ ~Replicated
\* A replica has booted since its last fault, and holds every op of its view's log again.
IsRepaired(R) ==
  R.status = "normal" /\ AreHarmless(R.faults) /\ Above(R.log, R.checkpoint) \subseteq R.stored
HistoryOfExecute(r) == damaged' = IF IsRepaired(rep[r]) THEN damaged \ {r} ELSE damaged
HistoryOfDamage(r) == damaged' = IF AreHarmless(rep'[r].faults) THEN damaged ELSE damaged \cup {r}
HistoryOfWipe(r) == damaged' = damaged \cup {r} /\ forgotten' = Larger(forgotten, rep[r].promised)

-----------------------------------------------------------------------------
\* The limits on faults. The first holds if they strike fewer voters than a replication quorum.

ShowsDamage(m) == m.untrusted \/ \E e \in Above(m.log, m.commit) : e \notin m.stored \cup m.nacked
DamagedVoters(v) == { r \in marred[v] : \E m \in msgs[v].votes : m.from = r /\ ShowsDamage(m) }

\* Faults may strike every replica. But in no view change does a replication quorum vote with
\* damage that is not repaired. All copies of an op could then be gone.
FewDamagedVotes == \A v \in Views : Cardinality(DamagedVoters(v)) < ReplicationQuorum(v)

\* This limit concerns only votes without a seal, below feature level 5. Any replicas may lose their
\* disks, but none between entering a view and the first vote for that view or a later one.
NoHastyVote == ~hasty

\* No change of voters is in progress while an old copy asks for its view. The copy itself may be of
\* any epoch.
RecallsInNewestEpoch ==
  \A r \in Replicas : IsOldCopy(rep[r]) => \A c \in rep[r].confirmations : c.view >= newest

-----------------------------------------------------------------------------
Log == Seq([view : Int, change : Int])
Logs == SUBSET Log
Boots == SUBSET [from : Replicas, boot : Int]
\* All that the proof knows of epochs: each is a range of views, with some replicas as voters.
EpochsAreRanges ==
  /\ \A v \in Views : First(v) \in 0..v /\ Voters(v) \subseteq Replicas
  /\ \A v, w \in Views : First(v) <= w => First(v) <= First(w)
Shapes ==
  /\ rep \in [Replicas ->
       [status : STRING, view : Views, promised : Views, log_view : Views, log : Log, base : Nat,
        tip : Log, written : Logs, filling : Logs, stored : Logs, faulty : Logs, doubtful : Logs,
        refused : Logs, detached : Logs, untrusted : BOOLEAN,
        intact : Seq([log_view : Views, log : Log, base : Int, had : Logs]), wiped : BOOLEAN,
        checkpoint : Nat, commit_min : Nat, commit_max : Nat, executing : Log, fetching : Log,
        installing : Log,
        pending : [kind : STRING, view : Views, log_view : Views, log : Log, commit : Int],
        boot : Nat, asked : Boots, stayed : SUBSET Replicas,
        voted : BOOLEAN, merged : Seq([log : Log, base : Int, commit : Int, open : SUBSET Int]),
        answers : SUBSET [view : Views, op : Int], confirmations : SUBSET [from : Int, view : Int],
        abstained : Views, faults : SUBSET STRING, exposed : Logs, struck : BOOLEAN]]
  /\ msgs \in [Views ->
       [left : SUBSET Replicas, boots : Boots, sealed : BOOLEAN,
        votes : SUBSET [from : Replicas, log_view : Views, log : Log, base : Int, commit : Nat,
                        untrusted : BOOLEAN, stored : Logs, faulty : Logs, detached : Logs,
                        nacked : Logs],
        logs : Logs, starts : Nat, tip : Log, commit : Nat, acks : [Replicas -> Nat],
        reads : Seq([index : Int, confirmed : SUBSET Int, committed : Int])]]
  /\ checkpoints \in Logs /\ committed \in Log /\ stale_read \in BOOLEAN
  /\ used \in [requests : Int, reads : Int, restarts : Int, faults : Int, victims : SUBSET Int]
  /\ chosen \in SUBSET Views /\ start \in [Views -> Log] /\ given_up \in [Views -> Nat]
  /\ decision \in [Views -> [op : Nat, view : Views, by : SUBSET Replicas]]
  /\ acted \in [Replicas -> Views] /\ frontier \in Views /\ forgotten \in Int
  /\ damaged \in SUBSET Replicas /\ present \in [Replicas -> SUBSET Replicas] /\ hasty \in BOOLEAN
  /\ newest \in Views /\ ending \in [Views -> [op : Nat, view : Views, by : SUBSET Replicas]]
  /\ marred \in [Views -> SUBSET Replicas] /\ EpochsAreRanges

\* Op i has committed in view v, or still can: no member of some replication quorum has gone on to
\* a later view without acknowledging it.
Protected(v, i) ==
  /\ i >= 1 /\ (given_up[v] = 0 \/ i < given_up[v])
  /\ \E Q \in SUBSET Voters(v) :
       Cardinality(Q) >= ReplicationQuorum(v) /\ \A q \in Q : acted[q] <= v \/ Acks(v, q) >= i

\* A log may start view w: it has the opening log, and the protected ops of the epoch's earlier
\* views. Those views can protect no op beyond their logs.
Covers(log, w) ==
  /\ Opened(w) /\ Has(log, Opening(w))
  /\ \A v \in First(w)..w-1 :
       /\ ~Protected(v, Len(Tip(v)) + 1)
       /\ \A i \in 1..Len(Tip(v)) : Protected(v, i) => Has(log, Entry(v, i))

\* The primary of view v or of an earlier one has prepared entry e.
SentBy(e, v) == e = <<>> \/ (ViewOf(e) \in Views /\ ViewOf(e) <= v /\ Has(Tip(ViewOf(e)), e))

\* A log is that of view v, as it was at the start or later.
IsCopy(log, v) == v \in chosen /\ Has(Tip(v), log) /\ Has(log, start[v])

\* A damaged disk may keep only a checkpoint, together with a log view from before it. The
\* checkpoint was committed by the view that the replica has reached.
Fits(log, v, reached) ==
  \/ IsCopy(log, v)
  \/ v \in chosen /\ ~Has(Tip(v), log) /\ Has(committed, log) /\ Len(log) <= Known(reached)

\* The replica will not nack entry e of its log.
Marked(R, e) == Len(e) <= R.base \/ e \in R.stored \cup R.faulty \cup R.doubtful
\* The replica has the body of entry e, or its effect.
Safe(R, e) == Len(e) <= R.checkpoint \/ e \in R.stored

IsElect(r) == rep[r].status = "view_change" /\ Leads(r, rep[r].view)
\* The last op that the state machine has been given.
Done(R) == Larger(R.commit_min, Len(R.executing))

-----------------------------------------------------------------------------
\* What the fields of one replica say about each other.

Roles ==
  \A r \in Replicas :
    LET R == rep[r] IN
    /\ R.status \in {"", "blank", "normal", "view_change", "recovering"}
    /\ R.log_view <= R.view /\ R.promised <= R.view
    /\ R.status \in {"normal", "view_change"} => R.promised = R.view /\ ~R.wiped
    /\ R.status = "normal" => R.log_view = R.view /\ ~R.untrusted /\ ~Opens(R.view)
    /\ R.status = "view_change" => R.view > 0
    /\ R.status = "" => R.view = 0 /\ ~R.untrusted
    /\ R.wiped \/ R.intact # <<>> => R.untrusted
    /\ IsOldCopy(R) => R.status = "blank" /\ R.wiped /\ R.abstained = 0 /\ R.intact = <<>>

Pendings ==
  \A r \in Replicas :
    LET R == rep[r]
        p == R.pending IN
    /\ p.kind \in {"", "EnterViewChange", "AdoptMerged", "Lead", "Adopt", "EnterEpoch"}
    /\ ~IsUp(R) => p.kind = ""
    /\ R.wiped => p.kind \in {"", "Adopt"}
    /\ p.kind = "" => p.view = 0 /\ p.log_view = 0
    /\ p.kind = "EnterViewChange" => p.view > R.view /\ p.log_view = 0 /\ r \in Voters(p.view)
    /\ p.kind \in {"AdoptMerged", "Lead"} => IsElect(r) /\ p.view = R.view /\ p.log_view = R.view
    /\ p.kind = "Adopt" =>
         p.view >= R.view /\ p.log_view = p.view /\ ~Opens(p.view) /\ ~Leads(r, p.view)
    /\ p.kind = "EnterEpoch" =>
         /\ R.view < p.log_view /\ p.log_view = First(p.view)
         /\ p.view > p.log_view => r \in Voters(p.view)

\* Only a recovering replica has answers, and no replica answers or confirms to itself.
Answers ==
  \A r \in Replicas :
    /\ \A a \in rep[r].answers : rep[r].status = "recovering" /\ Primary(a.view) # r
    /\ \A c \in rep[r].confirmations :
         c.from # r /\ (c.from \in Voters(c.view) \/ IsOldCopy(rep[r]))

Undamaged == \A r \in Replicas \ damaged : AreHarmless(rep[r].faults)

WithoutCheckpoints ==
  ~Checkpoints => /\ checkpoints = {}
                  /\ \A r \in Replicas : rep[r].base = 0 /\ rep[r].installing = <<>>

-----------------------------------------------------------------------------
\* Views and epochs.

\* No replica is in an epoch before it has an opening log.
EpochOpens ==
  /\ \A r \in Replicas : Opened(rep[r].view) /\ Opened(rep[r].pending.view)
  /\ \A v \in Views : v \in chosen \/ msgs[v].left # {} => Opened(v)

NewestIsLast ==
  /\ newest \in chosen /\ First(newest) = newest /\ \A v \in chosen : First(v) <= newest
  /\ newest > 0 => Opened(Born)

\* A group that is born in a later epoch never runs in the epochs before it.
BornLater ==
  /\ \A v \in Views : v < First(Born) =>
       msgs[v].starts = 0 /\ Tip(v) = <<>> /\ (v \in chosen => v = 0)
  /\ \A r \in Replicas :
       /\ rep[r].status \in {"normal", "view_change"} => rep[r].view >= First(Born)
       /\ ~IsIdle(rep[r]) => rep[r].pending.view >= First(Born)

\* A replica stays out of the views below one in which it has acted (R1, R16).
Promises ==
  \A r \in Replicas :
    LET R == rep[r] IN
    /\ ~R.wiped => acted[r] <= R.promised
    /\ R.pending.kind = "Adopt" => acted[r] <= R.pending.view
    /\ R.voted => R.view <= acted[r]
    /\ R.abstained <= acted[r]

Announcements ==
  \A v \in Views :
    /\ \A r \in msgs[v].left : r \in Voters(v)
    /\ \A m \in msgs[v].votes : m.from \in Voters(v) /\ v <= acted[m.from]

ChosenLogs ==
  /\ 0 \in chosen /\ start[0] = <<>>
  /\ \A v \in Views :
       /\ IF v \in chosen THEN start[v] \in msgs[v].logs /\ Has(Tip(v), start[v]) ELSE Tip(v) = <<>>
       /\ \A log \in msgs[v].logs : v \in chosen /\ log = start[v]

\* Nothing happens in a view before it starts.
Starts ==
  /\ msgs[0].starts > 0 => rep[Primary(0)].status # ""
  /\ \A v \in Views :
       IF msgs[v].starts > 0 THEN v \in chosen /\ ~Opens(v)
       ELSE given_up[v] = 0 /\ (v \in chosen => Len(Tip(v)) = Len(start[v]))

ChosenByPrimary == \A v \in chosen : ~Opens(v) => v <= acted[Primary(v)]

\* A primary-elect chooses one log, and its view starts only when it leads.
Elects ==
  \A r \in Replicas :
    LET R == rep[r] IN
    /\ R.merged # <<>> => IsElect(r) /\ R.voted /\ (R.log_view = R.view => R.log = R.merged[1].log)
    /\ R.pending.kind \in {"AdoptMerged", "Lead"} =>
         R.merged # <<>> /\ R.view \in chosen /\ R.pending.log = start[R.view]
    /\ IsElect(r) => msgs[R.view].starts = 0
    /\ IsElect(r) /\ R.view \in chosen =>
         /\ R.merged # <<>> /\ R.merged[1].log = start[R.view]
         /\ R.log_view = R.view \/ R.pending.kind \in {"AdoptMerged", "Lead"}

Running ==
  \A r \in Replicas :
    LET R == rep[r] IN
    /\ IsPrimary(r) \/ (R.status = "normal" /\ R.view > 0) => msgs[R.view].starts > 0
    /\ R.pending.kind = "Adopt" => msgs[R.pending.view].starts > 0

-----------------------------------------------------------------------------
\* Each log is a prefix of the log of some view.

TipsAreSent == \A v \in Views : \A e \in Above(Tip(v), 0) : SentBy(e, v)

\* A change of voters is the last op of its epoch.
ChangesEnd ==
  \A v \in Views : \A e \in Above(Tip(v), 0) :
    ChangeOf(e) # 0 => /\ ChangeOf(e) \in Views /\ ViewOf(e) < First(ChangeOf(e))
                       /\ v < First(ChangeOf(e)) => Len(e) = Len(Tip(v))

BodiesAreSent ==
  /\ \A r \in Replicas : \A e \in rep[r].written \cup rep[r].detached :
       e # <<>> /\ SentBy(e, LastView)
  /\ \A v \in Views : \A m \in msgs[v].votes : \A e \in m.detached : e # <<>> /\ SentBy(e, LastView)

LogsFit ==
  \A r \in Replicas :
    LET R == rep[r] IN
    /\ Fits(R.log, R.log_view, R.promised)
    /\ R.intact # <<>> => Fits(R.intact[1].log, R.intact[1].log_view, R.promised)
    /\ R.status = "" => R.log = <<>>
    /\ IF R.status = "normal"
       THEN IsCopy(R.log, R.view) /\ Has(Tip(R.view), R.tip) /\ Has(R.tip, R.log)
       ELSE R.tip = R.log

PendingsFit ==
  \A r \in Replicas :
    LET p == rep[r].pending
    IN ChangesLog(p) => IsCopy(p.log, p.log_view) /\ p.commit <= Known(p.log_view)

VotesFit ==
  \A v \in Views : \A m \in msgs[v].votes :
    m.log_view <= v /\ Fits(m.log, m.log_view, v) /\ m.commit <= Known(v)

\* A primary has every prepare that it has sent, until it gives up its view.
PrimaryHasAll ==
  \A r \in Replicas : IsPrimary(r) =>
    LET R == rep[r]
        v == R.view IN
    /\ Acks(v, r) = Len(R.log) /\ R.commit_max <= Len(R.log)
    /\ decision[v].view = v => Known(v) <= R.commit_max
    /\ IF given_up[v] = 0 THEN Len(R.tip) = Len(Tip(v))
       ELSE ~IsIdle(R) /\ Len(R.tip) = Len(R.log) /\ given_up[v] = Len(R.log) + 1

AcksAreTrue ==
  \A r \in Replicas, v \in Views : Acks(v, r) > 0 =>
    /\ Acks(v, r) <= Len(Tip(v)) /\ v <= acted[r] /\ msgs[v].starts > 0 /\ rep[r].status # ""
    /\ rep[r].status = "view_change" => v < rep[r].view
    /\ rep[r].wiped => r \in damaged

-----------------------------------------------------------------------------
\* Commits.

DecisionsInOrder ==
  /\ Known(LastView) = Len(committed)
  /\ \A v \in Views : decision[v].view <= v
  /\ \A v, w \in Views : decision[w].view <= v => Known(w) <= Known(v)

\* A replication quorum has acknowledged each commit.
IsTrue(d) ==
  LET v == d.view IN
    /\ d.by \subseteq Voters(v) /\ Cardinality(d.by) >= ReplicationQuorum(v)
    /\ \A q \in d.by : Acks(v, q) >= d.op
    /\ msgs[v].starts > 0 /\ (given_up[v] = 0 \/ d.op < given_up[v])
    /\ d.op <= Len(Tip(v)) /\ Has(committed, Entry(v, d.op))
DecisionsAreTrue == \A w \in Views : Known(w) > 0 => IsTrue(decision[w])

\* An earlier epoch has committed each opening log, which ends with the change to its own epoch.
OpeningIsCommitted ==
  \A v \in chosen : First(v) = v =>
    IF v <= First(Born) THEN start[v] = <<>>
    ELSE /\ start[v] # <<>> /\ ChangeOf(start[v]) \in Views /\ First(ChangeOf(start[v])) = v
         /\ Has(committed, start[v]) /\ Len(start[v]) <= Known(v - 1)

\* The epochs form one chain. Each that is over has committed a change, and its final log opens the
\* epoch which that change names. No later epoch opens with less.
OneChain ==
  \A v \in Views : Over(v) =>
    LET d == ending[v]
        change == ChangeOf(Final(v)) IN
    /\ IsTrue(d) /\ First(d.view) = First(v) /\ d.op = Len(Final(v)) /\ d.op \in 1..Known(d.view)
    /\ change \in Views /\ v < First(change) /\ Opened(change) /\ Opening(change) = Final(v)

OpeningsGrow ==
  \A v \in Views, w \in chosen : Over(v) /\ v < w /\ First(w) = w => ending[v].op <= Len(start[w])

SentCommitsAreKnown == \A v \in Views : msgs[v].commit <= Known(v)

\* No commit number runs ahead of the commits, and a log agrees with them up to its commit number.
CommitNumbers ==
  \A r \in Replicas :
    LET R == rep[r] IN
    /\ R.commit_max <= Known(R.view)
    /\ R.status = "view_change" => R.commit_max <= Known(R.view - 1)
    /\ Larger(Done(R), Len(R.installing)) <= Known(R.promised)

LogsAgree ==
  \A r \in Replicas : \A i \in 1..Smaller(rep[r].commit_max, Len(rep[r].log)) :
    Prefix(rep[r].log, i) = Prefix(committed, i)

InProgress ==
  \A r \in Replicas :
    LET R == rep[r] IN
    /\ R.executing # <<>> => Len(R.executing) = R.commit_min + 1 /\ Has(committed, R.executing)
    /\ R.installing # <<>> => Done(R) <= Len(R.installing)
    /\ Larger(Done(R), Len(R.installing)) <= Smaller(R.commit_max, Len(R.log))

\* Each checkpoint that a replica has had, is fetching or is installing is that of a committed op.
CheckpointsAreCommitted ==
  /\ \A e \in checkpoints : Has(committed, e)
  /\ \A r \in Replicas : Has(committed, rep[r].fetching) /\ Has(committed, rep[r].installing)

\* A replica that adopts a log of its own view again loses nothing by it (R4, R7, R23).
Readopts ==
  \A r \in Replicas :
    LET R == rep[r]
        p == R.pending IN
    /\ \A a \in R.answers : a.view >= R.view => R.commit_max <= a.op
    /\ p.kind = "Adopt" /\ p.view = R.view =>
         /\ R.status = "normal" => Len(R.tip) <= Len(p.log)
         /\ R.status = "recovering" => R.commit_max <= Len(p.log)

-----------------------------------------------------------------------------
\* Each step on the way from an acknowledgement to the log of a later view keeps a protected op.

\* The replica has the bodies of the ops that it has executed, or knows that it has lost them.
ExecutedAreKept ==
  \A r \in Replicas : \A i \in 1..Done(rep[r]) :
    /\ Marked(rep[r], Prefix(committed, i))
    /\ r \notin damaged => Safe(rep[r], Prefix(committed, i))

\* A new primary acknowledges its whole log, so it must have the bodies (R13).
LeaderHasBodies ==
  \A r \in Replicas :
    LET R == rep[r] IN
    R.pending.kind = "Lead" =>
      /\ R.installing = <<>>
      /\ \A e \in Above(R.pending.log, R.commit_min) :
           e \in R.stored \/ (r \in damaged /\ e \in R.faulty)

\* A trusted log has each protected op that its replica has acknowledged.
LogsKeep ==
  \A r \in Replicas, v \in Views : \A i \in 1..Acks(v, r) : Protected(v, i) =>
    LET R == rep[r]
        e == Entry(v, i) IN
    /\ ~R.untrusted \/ r \notin damaged => v <= R.log_view /\ Has(R.log, e)
    /\ ~R.untrusted => Marked(R, e)
    /\ r \notin damaged => Safe(R, e)

\* So has the log that a later boot may trust again.
IntactsKeep ==
  \A r \in Replicas, v \in Views : \A i \in 1..Acks(v, r) :
    Protected(v, i) /\ rep[r].intact # <<>> =>
      LET H == rep[r].intact[1]
          e == Entry(v, i)
      IN v <= H.log_view /\ Has(H.log, e) /\ (i <= H.base \/ e \in H.had)

\* So have the answer to a probe, and the log that the replica adopts (R4, R23).
AnswersKeep ==
  \A r \in Replicas, v \in Views : \A i \in 1..Acks(v, r) : Protected(v, i) =>
    /\ \A a \in rep[r].answers : a.view = v => i <= a.op
    /\ rep[r].pending.kind = "Adopt" /\ rep[r].pending.view = v => i <= Len(rep[r].pending.log)

\* So have its later votes, which never nack the op (R12, R15).
VotesKeep ==
  \A w \in Views : \A m \in msgs[w].votes, v \in 0..w-1 : \A i \in 1..Acks(v, m.from) :
    Protected(v, i) =>
      LET e == Entry(v, i) IN
      /\ ~m.untrusted \/ m.from \notin marred[w] =>
           v <= m.log_view /\ Has(m.log, e) /\ e \notin m.nacked
      /\ m.from \notin marred[w] => i <= m.commit \/ e \in m.stored

\* So have the merged log, and the log with which the view starts.
MergesKeep ==
  \A r \in Replicas :
    LET R == rep[r] IN
    R.merged # <<>> => /\ Covers(R.merged[1].log, R.view) /\ SentBy(R.merged[1].log, R.view - 1)
                       /\ R.merged[1].commit <= Known(R.view)

StartsKeep == \A v \in chosen : Covers(start[v], v)

-----------------------------------------------------------------------------
\* A replica with a new disk does not return to a view below one in which it has acted (R16).

\* The log of view v has the committed change of voters.
Ended(v) == Over(v) /\ ending[v].op <= Known(v)
Confirms(R, q, v) == \/ \E c \in R.confirmations : c.from = q /\ c.view <= v
                     \/ q = Primary(v) /\ \E a \in R.answers : a.view = v
\* A view-change quorum has acted in later views than v, and each member passes a test.
Abandoned(v, Passes(_)) ==
  \E S \in SUBSET Voters(v) :
    Cardinality(S) >= ViewChangeQuorum(v) /\ \A q \in S : acted[q] > v /\ Passes(q)
Closed(v) == Skipped(v) \/ Ended(v) \/ Abandoned(v, LAMBDA q : TRUE)

EarlierViewsClosed == \A v \in 0..frontier-1 : Closed(v)

\* A boot stays in each view that it has announced, or goes on to a later one.
BootsStay ==
  \A v \in Views : \A b \in msgs[v].boots :
    /\ Seals /\ b.from \in Voters(v) /\ b.boot <= rep[b.from].boot
    /\ b.boot = rep[b.from].boot => ~rep[b.from].wiped /\ rep[b.from].promised >= v

\* Only the voters that were in the view at the time of a question can answer it.
AnswersWerePresent ==
  \A r \in Replicas :
    LET R == rep[r] IN
    /\ R.stayed \subseteq present[r]
    /\ \A b \in R.asked : /\ Seals /\ r \in R.stayed /\ b.boot <= rep[b.from].boot
                          /\ b.boot = rep[b.from].boot => b.from \in present[r]
    /\ R.stayed # {} /\ Cardinality(present[r]) >= ViewChangeQuorum(R.view) => R.view <= frontier

SealsAreTrue == \A v \in Views : msgs[v].sealed => v <= frontier
ActedAtFrontier == \A r \in Replicas : acted[r] <= frontier

\* A disk stays in each view that it has announced. A vote without a seal relies on that.
DisksStay ==
  \A v \in Views : \A r \in msgs[v].left :
    v <= Larger(frontier, forgotten) \/ (~rep[r].wiped /\ rep[r].promised >= v)

\* Replica r cannot adopt view v. The answer would end the epoch, or too few can confirm the view.
Fenced(r, v) ==
  \/ Skipped(v)
  \/ Ended(v) /\ \A a \in rep[r].answers : a.view = v => ending[v].op <= a.op
  \/ Abandoned(v, LAMBDA q : ~Confirms(rep[r], q, v))

WipedIsFenced ==
  \A r \in Replicas : rep[r].wiped => \A v \in rep[r].abstained..acted[r]-1 : Fenced(r, v)

-----------------------------------------------------------------------------
\* A read that a quorum can still confirm waits for all that was committed when it came (R19).
ReadsWait ==
  \A v \in Views : \A k \in 1..Len(msgs[v].reads) :
    LET read == msgs[v].reads[k] IN
    /\ read.confirmed \subseteq Voters(v)
    /\ \A Q \in SUBSET Voters(v) :
         /\ Cardinality(Q) >= ReplicationQuorum(v)
         /\ \A q \in Q : acted[q] <= v \/ q \in read.confirmed
         => read.committed <= read.index
===============================================================================
