------------------------------ MODULE Membership ------------------------------
\* This module studies one part, and takes no new behaviour. Core specifies the server.
(* How a group changes its voters (R30).                                                *)
(* docs/vsr/membership.md explains the design.                                          *)
(*                                                                                      *)
(* The quorums of two lists of voters need not meet, so the lists must never work at    *)
(* the same time. An epoch is a range of views with one list. A change is an op that    *)
(* names a view of a later epoch, and it is the last op of its own epoch. The log up to *)
(* a committed change is the opening log of that later epoch. It counts as the log of   *)
(* the epoch's first view, which has no primary. The new voters adopt its headers, and  *)
(* then begin an ordinary view change. Epoch 0 opens with the empty log, and its view 0 *)
(* has a primary. A node that is no voter of its view's epoch is a learner.             *)
(*                                                                                      *)
(* Abstractions:                                                                        *)
(*  - The roster, which lists the voters of each epoch, is fixed and known to all. A    *)
(*    node that gets the number of a retired node is another node here.                 *)
(*  - The group exists from epoch 0 on.                                                 *)
(*  - The log of a view only grows, and its prepares stay receivable. Votes and         *)
(*    acknowledgements stay until no replica can use them.                              *)
(*  - A replica stores bodies in order, and none is corrupt. Merge covers the rest.     *)
(*  - A restart that loses nothing is a pause. MaxPower = 0 is therefore the policy     *)
(*    "persisted", and any other value "replicated".                                    *)
(*  - A power loss spares only a change and the ops below it. The server syncs every    *)
(*    op while a change is in progress, so it loses less.                               *)
(*  - A lost disk takes its undelivered votes with it, and abstains in the step that    *)
(*    starts a view. Merge covers late votes and abstentions.                           *)
(*  - A read is one step. Reads covers its rounds.                                      *)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS N,             \* Nodes are 0..N-1.
          MaxEpoch,
          Plan,          \* The voters of each epoch, as a member of Plans.
          Span,          \* Views in one epoch.
          MaxRequest,    \* Each of these bounds the steps of one kind in a behaviour.
          MaxTimeout, MaxCheckpoint, MaxPower, MaxWipe,
          Bugs           \* Deliberate defects.
BugNames ==
  { "learner_acknowledges",        \* R30: a learner's acknowledgement counts
    "learner_votes",               \* R30: a learner's vote counts
    "learner_confirms",            \* R30: a learner's confirmation of a view counts
    "sleep_before_learner",        \* R30: an idle primary sleeps while a learner lags
    "change_before_learners",      \* R30: a change is proposed before the new voters follow
    "append_after_change",         \* R30: the primary that proposed a change goes on appending
    "new_primary_appends",         \* R30: a primary that inherited a change appends
    "read_after_change",           \* R30: a primary answers reads after a change
    "checkpoint_forgets_change",   \* R30: a checkpoint ends at a change, and so hides the log's end
    "change_by_new_voters",        \* R30: the new voters' acknowledgements commit the change
    "change_not_synced",           \* R30: a power loss can erase an acknowledged change
    "enter_uncommitted",           \* R30: a replica enters an epoch once it has the change's header
    "enter_again",                 \* R30: a replayed opening log resets the view
    "view_leaves_epoch",           \* R30: a timeout in the last view carries into the next epoch
    "created_with_current_voters", \* R30: a new node creates the group, empty, in a later epoch
    "removed_stays_silent",        \* R30: a removed node does not pass on the opening log
    "removed_keeps_bodies",        \* R30: a primary-elect fetches bodies from voters only
    "old_quorum_sizes",            \* R30: the quorum sizes stay those of epoch 0
    "still_solo",                  \* R30: a once single voter trusts its log after a power loss
    "merge_drops_opening",         \* R30: a merge drops an op of the opening log
    "merge_takes_old_log",         \* R30: a voter is pulled in, and its old log wins the merge
    "join_without_entering",       \* R30: a StartViewChange pulls a voter into a new epoch
    "laggard_never_joins",         \* R30: a voter that missed the opening log joins no view change
    "number_reused",               \* R30: a blank directory joins as if it had never voted
    "wiped_enters_fresh",          \* R30: a wiped replica adopts an opening log
    "wiped_rejoins_ended",         \* R30: a wiped voter rejoins an epoch that has ended
    "wiped_learner_rejoins_ended", \* R30: a wiped learner does so
    "rejoined_nacks",              \* R30: a wiped replica nacks ops that it adopts in a new epoch
    "no_op_skipped",               \* R30: a new epoch waits for a client's request
    "no_op_over_hole",             \* R30: a backup acknowledges the no-op without the ops below it
    "opening_not_synced",          \* R30: a power loss can erase an acknowledged opening log
    "retire_at_commit",            \* R30: removed nodes may be erased once the epoch has opened
    "retire_at_start",             \* R30: they may be erased once a view of the epoch has started
    "fence_one_epoch" }            \* R30: a deletion's fence stops only the newest voters

\* A plan lists the voters of the epochs, with a digit for each node. "any" allows all lists.
Plans == {"any", "0-1", "2-012", "01-012", "012-0", "012-2", "012-123", "012-234",
          "012-0123", "012-01234", "01234-234", "01-12-02", "2-012-01234"}
Listed ==
  CASE Plan = "0-1" -> <<{0}, {1}>>
    [] Plan = "2-012" -> <<{2}, {0, 1, 2}>>
    [] Plan = "01-012" -> <<{0, 1}, {0, 1, 2}>>
    [] Plan = "012-0" -> <<{0, 1, 2}, {0}>>
    [] Plan = "012-2" -> <<{0, 1, 2}, {2}>>
    [] Plan = "012-123" -> <<{0, 1, 2}, {1, 2, 3}>>
    [] Plan = "012-234" -> <<{0, 1, 2}, {2, 3, 4}>>
    [] Plan = "012-0123" -> <<{0, 1, 2}, {0, 1, 2, 3}>>
    [] Plan = "012-01234" -> <<{0, 1, 2}, {0, 1, 2, 3, 4}>>
    [] Plan = "01234-234" -> <<{0, 1, 2, 3, 4}, {2, 3, 4}>>
    [] Plan = "01-12-02" -> <<{0, 1}, {1, 2}, {0, 2}>>
    [] Plan = "2-012-01234" -> <<{2}, {0, 1, 2}, {0, 1, 2, 3, 4}>>
    [] OTHER -> <<>>
ASSUME /\ {N, MaxEpoch, Span, MaxRequest, MaxTimeout, MaxCheckpoint, MaxPower, MaxWipe}
            \subseteq Nat
       /\ N >= 1 /\ Span >= 2 /\ Plan \in Plans /\ Bugs \subseteq BugNames

VARIABLES
  voters,     \* Of each epoch. No step changes them.
  \* Of each node:
  status,     \* "normal", "view_change", "recovering" or "wiped"
  view, log_view,
  log,        \* Headers [view, to]. A change names a view in `to`, and any other op has 0.
  held,       \* It has the bodies up to this op, or a checkpoint that covers them.
  claimed,    \* It may have acknowledged the ops up to this one, and so nacks none of them.
  checkpoint,
  trusted,    \* R15
  \* Of each view:
  votes,
  acks,       \* How much of the view's log each node has acknowledged.
  view_log,
  start_head, \* The length of that log when the view started.
  commit,
  started,    \* The views that have a log.
  \* Ghosts:
  replaced,   \* The nodes that have lost a disk.
  damaged,    \* Those, and the nodes that have lost a body in a power loss.
  count       \* What counts towards the bounds.

roleVars  == <<status, view, log_view, trusted>>
logVars   == <<log, held, claimed, checkpoint>>
viewVars  == <<view_log, start_head, commit, started>>
faultVars == <<replaced, damaged>>
vars      == <<voters, roleVars, logVars, votes, acks, viewVars, faultVars, count>>

Bug(b) == b \in Bugs
Max(S) == CHOOSE x \in S : \A y \in S : y <= x
Larger(a, b) == IF a < b THEN b ELSE a
Smaller(a, b) == IF a < b THEN a ELSE b

Nodes == 0..(N - 1)
Epochs == 0..MaxEpoch
First(e) == e * Span
Epoch(v) == v \div Span
LastView == First(MaxEpoch + 1) - 1
Views == 0..LastView
Voters(v) == voters[Epoch(v)]

\* The voter whose place in the list is the view's number within its epoch, modulo their count.
Primary(v) ==
  Max({0} \cup { p \in Voters(v) : Cardinality({ r \in Voters(v) : r < p })
                                     <= (v % Span) % Cardinality(Voters(v)) })

\* The quorum sizes of MergeVote, for the voters of epoch e.
Size(e) == Cardinality(voters[IF Bug("old_quorum_sizes") THEN 0 ELSE e])
ReplicationQuorum(e) == IF Size(e) = 1 THEN 1 ELSE IF Size(e) <= 4 THEN 2 ELSE 3
NackQuorum(e) == Size(e) - ReplicationQuorum(e) + 1
ViewChangeQuorum(e) == IF Size(e) = 2 THEN 2 ELSE NackQuorum(e)

Prefix(l, n) == SubSeq(l, 1, n)
\* Logs a and b have the same first n ops.
Same(a, b, n) == n <= Len(a) /\ n <= Len(b) /\ \A i \in 1..n : a[i] = b[i]
\* How many of the first n ops of a are in b.
Common(a, b, n) == Max({0} \cup { k \in 1..n : Same(a, b, k) })
\* Op n of log l ends the epoch of view v.
EndsAt(l, n, v) == n \in 1..Len(l) /\ Epoch(l[n].to) > Epoch(v)
\* The view that the last op of l names, or 0.
LastNames(l) == IF Len(l) = 0 THEN 0 ELSE l[Len(l)].to
\* The length of the log with which the epoch of view v opened.
Opening(v) == start_head[First(Epoch(v))]

IsVoter(r) == r \in Voters(view[r])
HasDisk(r) == status[r] # "wiped"
Blank(r) == ~HasDisk(r) /\ r \notin replaced   \* A new node, which has never had a disk.
Leads(r) == status[r] = "normal" /\ IsVoter(r) /\ Primary(view[r]) = r
Follows(r) == status[r] = "normal" /\ Primary(view[r]) # r
Holds(r, l, n) == n <= held[r] /\ Same(log[r], l, n)
Available(l, n, v) ==
  { s \in Nodes : Holds(s, l, n) /\ (Bug("removed_keeps_bodies") => s \in Voters(v)) } # {}
\* A replica executes a change only with the op after it, so no checkpoint ends at a change.
Executed(r) ==
  LET n == Smaller(held[r], commit[view[r]])
  IN IF n > 0 /\ log[r][n].to > 0 /\ ~Bug("checkpoint_forgets_change") THEN n - 1 ELSE n
Ended(r) == /\ EndsAt(log[r], Len(log[r]), view[r])
            /\ ~(Bug("checkpoint_forgets_change") /\ checkpoint[r] = Len(log[r]))
\* The voters that would confirm view v.
InView(v) ==
  { r \in (IF Bug("learner_confirms") THEN Nodes ELSE Voters(v)) : HasDisk(r) /\ view[r] = v }
\* The primary of view v is at work.
Serves(v) == view[Primary(v)] = v /\ status[Primary(v)] = "normal"
\* A primary has started a view of epoch e.
Running(e) == \E v \in started : Epoch(v) = e /\ v > First(e)

\* A blank directory cannot know whether it replaces a lost one, so a new node starts as wiped.
Init ==
  /\ voters \in { f \in [Epochs -> SUBSET Nodes] :
                    \A e \in Epochs : f[e] # {} /\ (e < Len(Listed) => f[e] = Listed[e + 1]) }
  /\ status = [r \in Nodes |-> IF r \in voters[0] THEN "normal" ELSE "wiped"]
  /\ view = [r \in Nodes |-> 0] /\ log_view = [r \in Nodes |-> 0]
  /\ log = [r \in Nodes |-> <<>>] /\ held = [r \in Nodes |-> 0]
  /\ claimed = [r \in Nodes |-> 0] /\ checkpoint = [r \in Nodes |-> 0]
  /\ trusted = [r \in Nodes |-> r \in voters[0]]
  /\ votes = [v \in Views |-> {}] /\ acks = [v \in Views |-> [r \in Nodes |-> 0]]
  /\ view_log = [v \in Views |-> <<>>] /\ start_head = [v \in Views |-> 0]
  /\ commit = [v \in Views |-> 0] /\ started = {0}
  /\ replaced = {} /\ damaged = {}
  /\ count = [request |-> 0, timeout |-> 0, checkpoint |-> 0, power |-> 0, wipe |-> 0]

-----------------------------------------------------------------------------
(* Parts of actions. *)

\* Votes and acknowledgements become these, without those that no primary can use.
Collects(v) == \/ view[Primary(v)] < v
               \/ view[Primary(v)] = v /\ status[Primary(v)] = "view_change"
Send(sent, given) ==
  /\ votes' = [v \in Views |-> IF Collects(v)' THEN sent[v] ELSE {}]
  /\ acks' = [v \in Views |-> [r \in Nodes |-> IF Serves(v)' THEN given[v][r] ELSE 0]]
WithAck(r, v) ==
  LET counts == r \in Voters(v) \/ Bug("learner_acknowledges") \/ Bug("change_by_new_voters")
      n == IF Bug("no_op_over_hole") /\ Epoch(v) > 0 THEN Len(view_log'[v]) ELSE held'[r]
  IN [acks EXCEPT ![v][r] = IF counts THEN Larger(@, n) ELSE @]
WithVote(r, v) ==
  [votes EXCEPT ![v] = @ \cup {[replica |-> r, log_view |-> log_view'[r], log |-> log'[r],
                                held |-> held'[r], claimed |-> claimed'[r],
                                trusted |-> trusted'[r]]}]

SetRole(r, s, v, lv, t) ==
  /\ status' = [status EXCEPT ![r] = s] /\ view' = [view EXCEPT ![r] = v]
  /\ log_view' = [log_view EXCEPT ![r] = lv] /\ trusted' = [trusted EXCEPT ![r] = t]
SetLog(r, l, h, c, k) ==
  /\ log' = [log EXCEPT ![r] = l] /\ held' = [held EXCEPT ![r] = h]
  /\ claimed' = [claimed EXCEPT ![r] = c] /\ checkpoint' = [checkpoint EXCEPT ![r] = k]
\* r has all bodies of its new log l.
SetWholeLog(r, l) == SetLog(r, l, Len(l), Len(l), Common(log[r], l, checkpoint[r]))
\* r adopts the headers l, and keeps the bodies that match.  Unless it is sure of what it has
\* acknowledged, it may have held any of them.
SetHeaders(r, l, sure) ==
  SetLog(r, l, Common(log[r], l, held[r]), IF sure THEN Common(log[r], l, claimed[r]) ELSE Len(l),
         Common(log[r], l, checkpoint[r]))

-----------------------------------------------------------------------------
(* Normal operation. *)

MayAppend(p) ==
  Ended(p) => IF log[p][Len(log[p])].view = view[p] THEN Bug("append_after_change")
              ELSE Bug("new_primary_appends")

\* The last op of p is the change that opened its epoch.
NeedsNoOp(p) ==
  LastNames(log[p]) > 0 /\ ~EndsAt(log[p], Len(log[p]), view[p]) /\ ~Bug("no_op_skipped")

Prepare(p, to) ==
  LET l == Append(log[p], [view |-> view[p], to |-> to])
  IN /\ Leads(p) /\ MayAppend(p)
     /\ SetLog(p, l, Len(l), Len(l), checkpoint[p])
     /\ view_log' = [view_log EXCEPT ![view[p]] = l]
     /\ UNCHANGED <<voters, roleVars, start_head, commit, started, faultVars>>
     /\ Send(votes, WithAck(p, view[p]))

\* Request(p): the primary prepares a client's request, unless its log ends with a change.
\* Go: internal/models/membership Cluster.request.
Request(p) ==
  /\ count.request < MaxRequest /\ count' = [count EXCEPT !.request = @ + 1]
  /\ ~NeedsNoOp(p) /\ Prepare(p, 0)

\* NoOp(p): the primary prepares the first op of its epoch.  Its commit shows that a replication
\* quorum of the new voters holds the opening log.
\* Go: internal/models/membership Cluster.noOp.
NoOp(p) == NeedsNoOp(p) /\ UNCHANGED count /\ Prepare(p, 0)

\* Change(p, w): the primary prepares a change to view w of a later epoch, which need not be the
\* next.  A wiped node cannot enter an epoch, so the primary waits until each new voter has followed
\* it.  That news may be stale, so the guard says only that each has had a disk.  VRR 7.1.
\* Go: internal/models/membership Cluster.change.
Change(p, w) ==
  /\ Epoch(w) > Epoch(view[p]) /\ w > First(Epoch(w)) /\ ~Ended(p) /\ ~NeedsNoOp(p)
  /\ (\A r \in Voters(w) : ~Blank(r)) \/ Bug("change_before_learners")
  /\ UNCHANGED count /\ Prepare(p, w)

\* r gets the ops of its view up to n, and acknowledges them.
Extend(r, n, k) ==
  /\ held[r] < n /\ n <= Len(view_log[view[r]])
  /\ SetLog(r, Prefix(view_log[view[r]], Larger(n, Len(log[r]))), n, Larger(n, claimed[r]), k)
  /\ UNCHANGED <<voters, roleVars, viewVars, faultVars, count>>
  /\ Send(votes, WithAck(r, view[r]))

\* Store(r): a backup or a learner stores the next body, from a prepare or by repair.
\* Go: internal/models/membership Cluster.store.
Store(r) ==
  /\ Follows(r)
  /\ ~(Bug("sleep_before_learner") /\ \A s \in Voters(view[r]) : held[s] = Len(view_log[view[r]]))
  /\ Extend(r, held[r] + 1, checkpoint[r])

\* Install(r, s): a backup or a learner installs the checkpoint of s.  R21.
\* Go: internal/models/membership Cluster.install.
Install(r, s) ==
  /\ Follows(r) /\ Holds(s, view_log[view[r]], checkpoint[s])
  /\ Extend(r, checkpoint[s], checkpoint[s])

\* Commit(p): a replication quorum of the epoch's voters has acknowledged the next op.
\* Go: internal/models/membership Cluster.commit.
Commit(p) ==
  LET v == view[p]
      n == commit[v] + 1
      e == IF Bug("change_by_new_voters") /\ EndsAt(log[p], n, v) THEN Epoch(log[p][n].to)
           ELSE Epoch(v)
      counted == IF Bug("learner_acknowledges") THEN Nodes ELSE voters[e]
  IN /\ Leads(p) /\ n <= Len(log[p])
     /\ Cardinality({ r \in counted : acks[v][r] >= n }) >= ReplicationQuorum(e)
     /\ commit' = [commit EXCEPT ![v] = n]
     /\ UNCHANGED <<voters, roleVars, logVars, votes, acks, view_log, start_head, started,
                    faultVars, count>>

\* Checkpoint(r): r syncs a checkpoint of what it has executed.  R17.
\* Go: internal/models/membership Cluster.checkpoint.
Checkpoint(r) ==
  /\ count.checkpoint < MaxCheckpoint /\ count' = [count EXCEPT !.checkpoint = @ + 1]
  /\ status[r] = "normal" /\ checkpoint[r] < Executed(r)
  /\ checkpoint' = [checkpoint EXCEPT ![r] = Executed(r)]
  /\ UNCHANGED <<voters, roleVars, log, held, claimed, votes, acks, viewVars, faultVars>>

-----------------------------------------------------------------------------
(* View change. *)

Electors(v) == IF Bug("learner_votes") THEN Nodes ELSE Voters(v)
MayLeave(r, v) == v \in Views /\ v > view[r] /\ HasDisk(r) /\ r \in Electors(v)
Changing(v) == \E s \in Nodes : status[s] = "view_change" /\ view[s] = v
Leave(r, v) ==
  /\ SetRole(r, "view_change", v, log_view[r], trusted[r])
  /\ UNCHANGED <<voters, logVars, viewVars, faultVars>>
  /\ Send(WithVote(r, v), acks)

\* Timeout(r): a voter is the first to leave for the next view of its epoch, and votes.
\* Go: internal/models/membership Cluster.timeout.
Timeout(r) ==
  /\ count.timeout < MaxTimeout /\ count' = [count EXCEPT !.timeout = @ + 1]
  /\ Epoch(view[r] + 1) = Epoch(view[r]) \/ Bug("view_leaves_epoch")
  /\ MayLeave(r, view[r] + 1) /\ ~Changing(view[r] + 1) /\ Leave(r, view[r] + 1)

\* Join(r, v): a voter follows another into a view change of its own epoch, and votes.  In a later
\* epoch it could no longer adopt the opening log, and all that have it might lose their disks.
\* Go: internal/models/membership Cluster.join.
Join(r, v) ==
  /\ Changing(v) /\ MayLeave(r, v)
  /\ Epoch(v) = Epoch(view[r]) \/ Bug("join_without_entering") \/ Bug("merge_takes_old_log")
  /\ UNCHANGED count /\ Leave(r, v)

\* JoinLate(r, e): a voter of an earlier epoch hears that epoch e is running, so perhaps no node
\* still has the opening log.  It joins the view changes of e with its old log and log view.
\* Go: internal/models/membership Cluster.joinLate.
JoinLate(r, e) ==
  /\ e > Epoch(view[r]) /\ Running(e) /\ MayLeave(r, First(e) + 1) /\ ~Bug("laggard_never_joins")
  /\ UNCHANGED count /\ Leave(r, First(e) + 1)

VotesOf(S, v) == { m \in votes[v] : m.replica \in S }
\* The nodes of S that have a vote for view v with this property.
Those(S, v, Has(_)) == { r \in S : \E m \in votes[v] : m.replica = r /\ Has(m) }
\* Every voter has voted, or has lost its disk and abstains (R16).
AllHeard(S, v) == \A r \in Voters(v) : r \in S \/ status[r] = "wiped"

\* Untrusted votes count only if all have voted (R15).
HasQuorum(S, v) ==
  /\ \A r \in S : \E m \in votes[v] : m.replica = r
  /\ Cardinality(S) >= ViewChangeQuorum(Epoch(v))
  /\ \/ Cardinality(Those(S, v, LAMBDA m : m.trusted)) >= ViewChangeQuorum(Epoch(v))
     \/ AllHeard(S, v)

IsBest(m, S, v) ==
  \A x \in VotesOf(S, v) : \/ x.log_view < m.log_view
                           \/ x.log_view = m.log_view /\ Len(x.log) <= Len(m.log)

\* Op n of log l may be dropped if it lies above the opening log, no vote proves its body, and
\* a nack quorum has nacked it or no further vote can come (R12).
Proves(m, l, n) == n <= m.held /\ Same(m.log, l, n)
Nacks(m, l, n) == m.trusted /\ ~(n <= m.claimed /\ Same(m.log, l, n))
MayDrop(S, v, l, n) ==
  /\ n > Opening(v) \/ Bug("merge_drops_opening")
  /\ \A m \in VotesOf(S, v) : ~Proves(m, l, n)
  /\ \/ Cardinality(Those(S, v, LAMBDA m : Nacks(m, l, n))) >= NackQuorum(Epoch(v))
     \/ AllHeard(S, v)

\* StartView(p, S): the primary-elect merges the votes of S, fetches the bodies that it keeps, and
\* starts its view.  The best log must be of its epoch.  It may drop an uncommitted change like any
\* other op.  R12, R13.
\* Go: internal/models/membership Cluster.startView.
StartView(p, S) ==
  LET v == view[p]
  IN /\ status[p] = "view_change" /\ Primary(v) = p /\ p \in S /\ S \subseteq Electors(v)
     /\ HasQuorum(S, v)
     /\ \E m \in VotesOf(S, v) : \E n \in 0..Len(m.log) :
          /\ IsBest(m, S, v) /\ (Epoch(m.log_view) = Epoch(v) \/ Bug("merge_takes_old_log"))
          /\ n < Len(m.log) => MayDrop(S, v, m.log, n + 1)
          /\ Available(m.log, n, v)
          /\ SetWholeLog(p, Prefix(m.log, n))
          /\ view_log' = [view_log EXCEPT ![v] = Prefix(m.log, n)]
          /\ start_head' = [start_head EXCEPT ![v] = n]
          /\ commit' = [commit EXCEPT ![v] = Smaller(n, Opening(v))]
     /\ started' = started \cup {v}
     /\ SetRole(p, "normal", v, v, TRUE)
     /\ UNCHANGED <<voters, faultVars, count>>
     /\ Send(votes, WithAck(p, v))

\* r becomes a backup or a learner of view v, with the headers l.
Follow(r, v, l) ==
  /\ r # Primary(v) /\ SetRole(r, "normal", v, v, TRUE)
  /\ SetHeaders(r, l, trusted[r] \/ (Bug("rejoined_nacks") /\ ~HasDisk(r) /\ Epoch(v) > 0))
  /\ UNCHANGED <<voters, viewVars, faultVars, count>>
  /\ Send(votes, WithAck(r, v))

\* Adopt(r, v): a voter or a learner receives the StartView of a later view, of any epoch.
\* Go: internal/models/membership Cluster.adopt.
Adopt(r, v) ==
  /\ status[r] \in {"normal", "view_change"} /\ v \in started /\ v > First(Epoch(v))
  /\ v >= view[r] /\ v > log_view[r]
  /\ Follow(r, v, Prefix(view_log[v], start_head[v]))

-----------------------------------------------------------------------------
(* From one epoch to the next. *)

\* r syncs the headers l as the opening log of the epoch of view w.  A voter then votes for w, and a
\* learner waits for a view to start.
Open(r, w, l) ==
  LET first == First(Epoch(w))
      voting == r \in Voters(w)
  IN /\ SetRole(r, IF voting THEN "view_change" ELSE "normal", IF voting THEN w ELSE first,
                first, TRUE)
     /\ SetHeaders(r, l, trusted[r])
     /\ UNCHANGED <<voters, commit, faultVars, count>>
     /\ Send(IF voting THEN WithVote(r, w) ELSE votes, acks)

\* Enter(r, v): the log of r ends with a change, and r learns that view v has committed it.  r makes
\* that log the opening log, with the bodies that it has.  VRR 7.1.
\* Go: internal/models/membership Cluster.enter.
Enter(r, v) ==
  LET n == Len(log[r])
      first == First(Epoch(LastNames(log[r])))
  IN /\ status[r] = "normal" /\ EndsAt(log[r], n, view[r])
     /\ v <= view[r] /\ Epoch(v) = Epoch(view[r]) /\ Same(view_log[v], log[r], n)
     /\ commit[v] >= n \/ Bug("enter_uncommitted")
     /\ view_log' = IF first \in started THEN view_log ELSE [view_log EXCEPT ![first] = log[r]]
     /\ start_head' = IF first \in started THEN start_head ELSE [start_head EXCEPT ![first] = n]
     /\ started' = started \cup {first}
     /\ Open(r, LastNames(log[r]), log[r])

\* A wiped replica may have voted in the epoch already, so it must not begin there again.
MayOpen(r, e) ==
  /\ HasDisk(r) \/ Bug("wiped_enters_fresh")
  /\ e > Epoch(view[r]) \/ (Bug("enter_again") /\ e > 0 /\ e = Epoch(view[r]))

\* Tell(r, e): a node of an earlier epoch receives the opening log of epoch e.  Each node that has
\* it as its log passes it on, and the message may arrive at any later time.
\* Go: internal/models/membership Cluster.tell.
Tell(r, e) ==
  LET creates == Bug("created_with_current_voters") /\ Blank(r) /\ e > 0
      l == view_log[First(e)]
  IN /\ creates \/ (First(e) \in started /\ MayOpen(r, e))
     /\ UNCHANGED <<view_log, start_head, started>>
     /\ Open(r, IF creates THEN First(e) + 1 ELSE LastNames(l), IF creates THEN <<>> ELSE l)

-----------------------------------------------------------------------------
(* Faults and recovery. *)

\* Op n of r is a change.  Old voters sync it to commit it, and new ones to commit the no-op.
Synced(r, n) ==
  IF EndsAt(log[r], n, log_view[r]) THEN ~Bug("change_not_synced")
  ELSE log[r][n].to > 0 /\ ~Bug("opening_not_synced")

\* PowerLoss(r, n): a node restarts, untrusted, without the bodies above op n.  The headers with
\* which its log view started survive (R2).  So do its checkpoint and each change that it stored,
\* with all ops below them.  R15.
\* Go: internal/models/membership Cluster.powerLoss.
PowerLoss(r, n) ==
  LET alone == Bug("still_solo") /\ voters[0] = {r}
      head == Larger(n, start_head[log_view[r]])
  IN /\ count.power < MaxPower /\ count' = [count EXCEPT !.power = @ + 1]
     /\ HasDisk(r) /\ n \in checkpoint[r]..held[r] /\ \A i \in n + 1..held[r] : ~Synced(r, i)
     /\ SetRole(r, "recovering", view[r], log_view[r], alone)
     /\ SetLog(r, Prefix(log[r], head), n, n, checkpoint[r])
     /\ damaged' = IF n < held[r] THEN damaged \cup {r} ELSE damaged
     /\ UNCHANGED <<voters, viewVars, replaced>>
     /\ Send(votes, acks)

\* Recover(r, p): a restarted node adopts the current log of a primary, of any epoch.  R4.
\* Go: internal/models/membership Cluster.recover.
Recover(r, p) ==
  /\ status[r] = "recovering" /\ Leads(p) /\ view[p] >= view[r]
  /\ Follow(r, view[p], log[p])

\* Fewer than a replication quorum of the voters of epoch e are in S.
Few(S, e) == Cardinality(voters[e] \cap S) < ReplicationQuorum(e)

\* Wipe(r): r loses its disk.  No epoch loses the disks of a replication quorum.  R16.
\* Go: internal/models/membership Cluster.wipe.
Wipe(r) ==
  /\ count.wipe < MaxWipe /\ count' = [count EXCEPT !.wipe = @ + 1]
  /\ HasDisk(r) /\ \A e \in Epochs : Few(replaced \cup {r}, e)
  /\ SetRole(r, IF Bug("number_reused") /\ r \notin voters[0] THEN "normal" ELSE "wiped",
             0, 0, FALSE)
  /\ SetLog(r, <<>>, 0, 0, 0)
  /\ replaced' = replaced \cup {r} /\ damaged' = damaged \cup {r}
  /\ UNCHANGED <<voters, viewVars>>
  /\ Send([v \in Views |-> { m \in votes[v] : m.replica # r }], acks)

\* So many voters are in view v that no later view of its epoch has started.
Confirmed(v) == Cardinality(InView(v)) > Size(Epoch(v)) - ViewChangeQuorum(Epoch(v))

\* Rejoin(r, p): a wiped node adopts the log of a confirmed view (R16), as a voter or a learner.
\* Removed nodes can confirm their last view forever, so the log must not end with a change.
\* Go: internal/models/membership Cluster.rejoin.
Rejoin(r, p) ==
  /\ status[r] = "wiped" /\ Leads(p) /\ Confirmed(view[p])
  /\ Ended(p) => IF r \in Voters(view[p]) THEN Bug("wiped_rejoins_ended")
                 ELSE Bug("wiped_learner_rejoins_ended")
  /\ Follow(r, view[p], log[p])

-----------------------------------------------------------------------------
(* Steps that act outside the group, and so change no variable.  Invariants check their guards. *)

MayRead(p) ==
  /\ Leads(p) /\ Cardinality(InView(view[p])) >= ReplicationQuorum(Epoch(view[p]))
  /\ Ended(p) => Bug("read_after_change")

\* Read(p): a primary whose log has not ended answers a linearizable read.  R19.
\* Go: internal/models/membership Cluster.mayRead.
Read(p) == MayRead(p) /\ UNCHANGED vars

TakenOver(e) ==
  \E v \in started : /\ e > 0 /\ Epoch(v) = e
                     /\ \/ commit[v] > Opening(v)
                        \/ Bug("retire_at_commit") \/ (Bug("retire_at_start") /\ v > First(e))

\* Retire(e): epoch e has committed its no-op, so the nodes of earlier epochs may be erased.
\* Go: internal/models/membership Cluster.takenOver.
Retire(e) == TakenOver(e) /\ UNCHANGED vars

NeedsFence(e) == \A d \in e + 1..MaxEpoch : ~TakenOver(d) /\ ~Bug("fence_one_epoch")

\* Fence(e): a deletion waits for the voters of epoch e, unless that epoch is retired.  R22.
\* Go: internal/models/membership Cluster.needsFence.
Fence(e) == NeedsFence(e) /\ UNCHANGED vars

-----------------------------------------------------------------------------
Next ==
  \/ \E r \in Nodes :
       \/ Request(r) \/ NoOp(r) \/ Store(r) \/ Commit(r) \/ Checkpoint(r) \/ Timeout(r) \/ Wipe(r)
  \/ \E r \in Nodes, s \in Nodes : Install(r, s) \/ Recover(r, s) \/ Rejoin(r, s)
  \/ \E r \in Nodes, v \in Views : Change(r, v) \/ Join(r, v) \/ Adopt(r, v) \/ Enter(r, v)
  \/ \E r \in Nodes, e \in Epochs : Tell(r, e) \/ JoinLate(r, e)
  \/ \E r \in Nodes, S \in SUBSET Nodes : StartView(r, S)
  \/ \E r \in Nodes, n \in 0..(MaxRequest + 2 * MaxEpoch) : PowerLoss(r, n)
  \/ \E r \in Nodes : Read(r)
  \/ \E e \in Epochs : Retire(e) \/ Fence(e)

Spec == Init /\ [][Next]_vars

\* Some node passes on the opening log of epoch e.  Removed nodes do so too.
TellsOpening(e) ==
  \E s \in Nodes : log_view[s] = First(e) /\ (Bug("removed_stays_silent") => IsVoter(s))
\* Some node tells those behind that epoch e is running.
TellsRunning(e) == \E s \in Nodes : Epoch(log_view[s]) = e /\ log_view[s] > First(e)

\* The steps that running nodes keep taking.  A message is sure to arrive only while a node repeats
\* it.  None of the steps can repeat forever, so weak fairness of their disjunction is enough.
FairStep ==
  \E r \in Nodes :
    \/ NoOp(r) \/ Commit(r) \/ (Serves(view[r]) /\ Store(r)) \/ (Leads(r) /\ Enter(r, view[r]))
    \/ \E s \in Nodes : Recover(r, s) \/ Rejoin(r, s)
    \/ \E e \in Epochs : (TellsOpening(e) /\ Tell(r, e)) \/ (TellsRunning(e) /\ JoinLate(r, e))
    \/ \E v \in Views : Join(r, v) \/ (Serves(v) /\ Adopt(r, v))
    \/ \E S \in SUBSET Nodes : StartView(r, S)
LiveSpec == Spec /\ WF_vars(FairStep)

-----------------------------------------------------------------------------
(* Properties. *)

\* View v has committed an op of its epoch, and the group must keep its committed log.  A request
\* may be lost once a replication quorum has lost data.  A change survives any power losses.
Binding(v) ==
  /\ v \in started /\ commit[v] > Opening(v)
  /\ Few(damaged, Epoch(v)) \/ EndsAt(view_log[v], commit[v], v)

\* Agreement: no two commits disagree, in one epoch or in two.
\* Broken by append_after_change, new_primary_appends and checkpoint_forgets_change.
Agreement ==
  \A v, w \in Views :
    Binding(v) /\ Binding(w) => Same(view_log[v], view_log[w], Smaller(commit[v], commit[w]))

\* CommittedSurvive: a committed log is in the log of each later view, of any epoch.
\* Broken by learner_acknowledges, learner_votes, change_by_new_voters, change_not_synced,
\* enter_uncommitted, enter_again, created_with_current_voters, old_quorum_sizes, still_solo,
\* merge_drops_opening, merge_takes_old_log, number_reused, wiped_enters_fresh,
\* wiped_rejoins_ended, wiped_learner_rejoins_ended and rejoined_nacks.
CommittedSurvive ==
  \A v \in Views, w \in started : Binding(v) /\ v < w => Same(view_log[v], view_log[w], commit[v])

\* ReadsAreFresh: a primary that can answer a linearizable read (R19) has every committed op.
\* Broken by learner_confirms and read_after_change.
ReadsAreFresh ==
  \A p \in Nodes, v \in Views : MayRead(p) /\ Binding(v) => Same(view_log[v], log[p], commit[v])

\* HandedOver: when old nodes may be erased, a replication quorum of the new voters has the opening
\* log, or has lost its disk since.
\* Broken by no_op_over_hole, opening_not_synced, retire_at_commit and retire_at_start.
HandedOver ==
  \A e \in Epochs : TakenOver(e) =>
    ~Few(replaced \cup { r \in Nodes : Holds(r, view_log[First(e)], Opening(First(e))) }, e)

\* The nodes S have stopped a deleted group (R22), and leave no replication quorum in any epoch
\* that is not retired.
Fences(S) == \A e \in Epochs : NeedsFence(e) => Few(Nodes \ S, e)

\* FenceHolds: behind such a fence no primary can commit a new request.
\* Broken by fence_one_epoch.
FenceHolds ==
  \A p \in Nodes : Leads(p) /\ ~Ended(p) =>
    \A S \in SUBSET Nodes : Fences(S) => Few(InView(view[p]) \ S, Epoch(view[p]))

\* A primary has committed its log, whose last op is no change.  All nodes follow it and hold it.
Settled ==
  \E p \in Nodes :
    /\ Leads(p) /\ LastNames(log[p]) = 0 /\ commit[view[p]] = Len(log[p])
    /\ \A r \in Nodes : status[r] = "normal" /\ view[r] = view[p] /\ held[r] = Len(log[p])

\* The newest view that a node is in, or that a learner waits for.
Newest ==
  Max({ IF view[r] > 0 /\ view[r] = First(Epoch(view[r]))
        THEN Larger(view[r], LastNames(view_log[view[r]])) ELSE view[r] : r \in Nodes })

\* The nodes that have lost a disk and not yet rejoined.  A new node is not among them.
Lost == { r \in replaced : ~HasDisk(r) }

\* A fault has hit the primary of the newest view, or a replica whose vote it may wait for.  Only a
\* timeout helps then.  Timeouts are bounded here, and Failover shows that they come.
AwaitsTimeout ==
  \/ Primary(Newest) \in Lost \/ status[Primary(Newest)] = "recovering"
  \/ Newest \notin started /\ \E r \in InView(Newest) : status[r] = "recovering"

\* The voters of the newest epoch that have their disks are no view-change quorum.
LacksQuorum == Cardinality(Voters(Newest) \ Lost) < ViewChangeQuorum(Epoch(Newest))

\* Progress: a change that has begun completes or is dropped, and every node learns the result.
\* Broken by sleep_before_learner, change_before_learners, view_leaves_epoch, removed_stays_silent,
\* removed_keeps_bodies, join_without_entering, laggard_never_joins and no_op_skipped.
Progress == LET done == Settled \/ AwaitsTimeout \/ LacksQuorum IN ~done ~> done
=============================================================================
