------------------------------- MODULE Failover -------------------------------
(* When a replica may leave its view, under faults that never heal (R26, R27). Module   *)
(* VSR lets any replica start a view change at any time. That is safe, but it is not    *)
(* live. A replica that sends and cannot receive times out again and again, and deposes *)
(* every primary. A primary that cannot commit keeps its backups from timing out.       *)
(*                                                                                      *)
(* With PreVote = TRUE, three rules end that:                                           *)
(*  - A replica that times out stays in its view until a view-change quorum, itself     *)
(*    included, answers that it has timed out too.                                      *)
(*  - A primary that cannot commit stops its heartbeats. It still answers the pre-vote  *)
(*    of a backup that lacks its commit number.                                         *)
(*  - Two nodes without a working link send by way of a node that has a link to both.   *)
(*                                                                                      *)
(* The rules only disable StartViewChange or delay messages, so each behaviour is still *)
(* one of module VSR, and its safety results hold.                                      *)
(*                                                                                      *)
(* Abstractions:                                                                        *)
(*  - There is no log and no restart. The initial state chooses the faults.             *)
(*  - Timeouts are accurate: a replica times out only if it waits in vain.              *)
(*  - A message is received in the step that reads the sender's state.                  *)
EXTENDS Naturals, FiniteSets

CONSTANTS N,       \* Replicas are 0..N-1, and view v is led by v % N.
          PreVote, \* BOOLEAN: the three rules apply, as they do at feature level 2.
          Lag,     \* BOOLEAN: backups may have missed a committed op when the faults begin.
          Bugs     \* Deliberate defects.
BugNames ==
    { "leaves_alone",           \* R26: a replica that times out starts a view change at once
      "stalled_primary_beats",  \* R26: a primary that cannot commit keeps its heartbeats
      "commit_withheld",        \* R26: only heartbeats carry the commit number
      "no_relay" }              \* R27: no node passes on the messages of others
ASSUME N \in 3..5 /\ PreVote \in BOOLEAN /\ Lag \in BOOLEAN /\ Bugs \subseteq BugNames

VARIABLES
  hears,    \* hears[r] has the other replicas whose messages reach r directly.
  hung,     \* The replicas whose disks complete no write.
  behind,   \* The backups of view 0 that lack an op, and do not know that it is committed.
  view,
  changing  \* The replicas in status view_change. The others are in status normal.
vars == <<hears, hung, behind, view, changing>>

Bug(b) == b \in Bugs
Replicas == 0..N-1
Primary(v) == v % N
ReplicationQuorum == (N + 1) \div 2
ViewChangeQuorum == N - ReplicationQuorum + 1
Working == Replicas \ hung
IsPrimary(p) == p \notin changing /\ Primary(view[p]) = p

Linked(a, b) == a \in hears[b] /\ b \in hears[a]
Reaches(a, b) ==
    \/ a = b \/ a \in hears[b]
    \/ PreVote /\ ~Bug("no_relay") /\ \E h \in Replicas : Linked(a, h) /\ Linked(h, b)
Exchanges(a, b) == Reaches(a, b) /\ Reaches(b, a)

\* A replica is healthy if it belongs to a view-change quorum whose disks work, and one
\* member of which has a link to each of the others.
Around(h) == { r \in Working : r = h \/ Linked(h, r) }
Healthy == UNION { Around(h) : h \in { x \in Working :
                                        Cardinality(Around(x)) >= ViewChangeQuorum } }

Init ==
    /\ hears \in [Replicas -> SUBSET Replicas] /\ \A r \in Replicas : r \notin hears[r]
    /\ hung \in SUBSET Replicas /\ Healthy # {}
    /\ behind \in IF Lag THEN SUBSET (Replicas \ {0}) ELSE {{}}
    /\ N - Cardinality(behind) >= ReplicationQuorum
    /\ view = [r \in Replicas |-> 0] /\ changing = {}

-----------------------------------------------------------------------------
\* The replicas that can take part in view v together with r.
Partners(r, v) == { s \in Working : view[s] <= v /\ Exchanges(r, s) }
\* A backup acknowledges nothing beyond a gap in its log.
CanCommit(p) ==
    p \in Working /\ Cardinality(Partners(p, view[p]) \ behind) >= ReplicationQuorum
\* A replica votes only when it has heard that a quorum has left the old view.
CanVote(r, v) ==
    Cardinality({ s \in Working : view[s] <= v /\ Reaches(s, r) }) >= ViewChangeQuorum
Voters(v) == { r \in Partners(Primary(v), v) : CanVote(r, v) }
CanStart(v) == Primary(v) \in Voters(v) /\ Cardinality(Voters(v)) >= ViewChangeQuorum
SendsHeartbeats(p) == CanCommit(p) \/ ~PreVote \/ Bug("stalled_primary_beats")

\* r waits in vain for a heartbeat, or for the start of its view.
TimedOut(r) ==
    LET p == Primary(view[r])
    IN /\ ~IsPrimary(r)
       /\ \/ view[p] > view[r] \/ ~Reaches(p, r)
          \/ IF view[p] = view[r] /\ IsPrimary(p) THEN ~SendsHeartbeats(p)
             ELSE ~CanStart(view[r])

Enter(r, v, change) ==
    /\ r \in Working /\ view' = [view EXCEPT ![r] = v]
    /\ changing' = IF change THEN changing \cup {r} ELSE changing \ {r}
    /\ behind' = behind \ {r} /\ UNCHANGED <<hears, hung>>

\* Leave(r): r has timed out, and a quorum has granted its pre-vote.
\* Go: model/internal/failover step; impl/vsr Replica.onPreVote.
Granting(r) == { s \in Replicas : view[s] <= view[r] /\ Exchanges(r, s) /\ TimedOut(s) }
Leave(r) ==
    /\ TimedOut(r) /\ view[r] < N
    /\ ~PreVote \/ Bug("leaves_alone") \/ Cardinality(Granting(r)) >= ViewChangeQuorum
    /\ Enter(r, view[r] + 1, TRUE)

\* Join(r, s): r receives the StartViewChange of s for a later view.
\* Go: model/internal/failover step; impl/vsr Replica.onStartViewChange.
Join(r, s) == s \in changing /\ view[s] > view[r] /\ Reaches(s, r) /\ Enter(r, view[s], TRUE)

\* Start(p): the primary-elect has the votes of a quorum, and starts its view.
\* Go: model/internal/failover step; impl/vsr Replica.becomePrimary.
Start(p) ==
    /\ p \in changing /\ Primary(view[p]) = p /\ p \in Voters(view[p])
    /\ Cardinality({ r \in Voters(view[p]) : view[r] = view[p] }) >= ViewChangeQuorum
    /\ Enter(p, view[p], FALSE)

\* Follow(r, p): r receives the StartView of primary p.
\* Go: model/internal/failover step; impl/vsr Replica.onStartView.
Follow(r, p) ==
    /\ IsPrimary(p) /\ Reaches(p, r)
    /\ view[p] > view[r] \/ (view[p] = view[r] /\ r \in changing)
    /\ Enter(r, view[p], FALSE)

\* CatchUp(r): r learns the commit number of primary 0, and repairs its log. The number
\* comes with a heartbeat, or as the answer to a pre-vote.
\* Go: model/internal/failover step; impl/vsr Replica.tellCommit.
CatchUp(r) ==
    /\ r \in behind /\ view[0] = 0 /\ Exchanges(r, 0)
    /\ SendsHeartbeats(0) \/ (TimedOut(r) /\ ~Bug("commit_withheld"))
    /\ Enter(r, 0, FALSE)

Next ==
    \/ \E r \in Replicas : Leave(r) \/ Start(r) \/ CatchUp(r)
    \/ \E r \in Replicas, s \in Replicas : Join(r, s) \/ Follow(r, s)
Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* ViewStaysPut, R26: no healthy replica passes a view whose primary is healthy.
\* With Lag, primary 0 may have stalled already, so its view may end.
\* Mutant leaves_alone breaks it.
ViewStaysPut ==
    \A r \in Healthy : \A v \in 0..N :
        v < view[r] => Primary(v) \notin Healthy \/ (Lag /\ v = 0)

\* Serves, R26 and R27: when no step is left, a primary can commit. Views only rise, so
\* every behaviour ends in such a state.
\* Mutants stalled_primary_beats, commit_withheld and no_relay break it.
Serves == ~ENABLED Next => \E p \in Replicas : IsPrimary(p) /\ CanCommit(p)
=============================================================================
