-------------------------------- MODULE Paper --------------------------------
(* Viewstamped Replication as Liskov and Cowling describe it in "Viewstamped   *)
(* Replication Revisited" (VRR).  Read this module first.  The other modules   *)
(* add what a production system needs: disks, repair, checkpoints, sessions.   *)
(*                                                                             *)
(* N replicas keep one log.  In each view, one replica is the primary.  It     *)
(* orders requests, and commits an op once a majority has logged it.  A view   *)
(* change collects the logs of a majority.  Two majorities share a replica, so *)
(* the new primary learns every committed op.  Each mutant below breaks that   *)
(* argument in one place.                                                      *)
(*                                                                             *)
(* The module departs from the paper in three places where the printed text    *)
(* fails.  The mutants transfer_truncates, recovery_forgets_view and           *)
(* client_table_keeps_dropped restore that text.                               *)
(*                                                                             *)
(* Abstractions:                                                               *)
(*  - A message stays in `sent`, and no step is forced.  That covers loss,     *)
(*    delay, duplication and reordering.                                       *)
(*  - Prepare, PrepareOK and Commit carry the log up to their op.  That covers *)
(*    batches, cumulative acknowledgements and state transfer within a view.   *)
(*  - Each request comes from a client of its own and may arrive at any time.  *)
(*  - A replica executes an op when it learns that the op is committed.        *)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS N,          \* The replicas are 0..N-1.
          MaxRequest, \* The requests are 1..MaxRequest.
          MaxView,    \* The highest view.
          MaxCrash,   \* The number of crashes.
          Durable,    \* TRUE if a replica keeps its log on disk.
          Bugs        \* The mutants that are switched on.

BugNames ==
  { "commit_without_quorum",      \* VRR 4.1: the primary needs one replica too few
    "no_client_table",            \* VRR 4.1: the primary logs a repeated request again
    "client_table_keeps_dropped", \* VRR 4.2: the table keeps what a view change dropped
    "prepare_in_view_change",     \* VRR 4.2: a replica that has voted accepts a Prepare
    "primary_keeps_own_log",      \* VRR 4.2: the new primary ignores the votes' logs
    "start_view_repeated",        \* VRR 4.2: a duplicate StartView replaces the log
    "transfer_truncates",         \* VRR 5.2: state transfer first cuts the log to commit
    "recovering_votes",           \* VRR 4.3: a recovering replica joins a view change
    "recovery_forgets_view",      \* VRR 4.3: a diskless replica forgets a view change
    "recovery_without_nonce",     \* VRR 4.3: answers to an earlier recovery count
    "restart_forgets_vote" }      \* VRR 4.3: a durable replica forgets a view change
ASSUME Bugs \subseteq BugNames
Bug(name) == name \in Bugs

VARIABLES status,      \* "normal", "view_change" or "recovering".
          view,
          last_normal, \* The last view in which the status was normal.
          log,         \* A sequence of requests.
          commit,      \* The highest op that the replica has executed.
          table,       \* The client table: the requests that are not logged again.
          answers,     \* The RecoveryResponses that carry the replica's latest nonce.
          sent,        \* All other messages that were ever sent.
          crashes      \* The number of crashes so far.
vars == <<status, view, last_normal, log, commit, table, answers, sent, crashes>>

Replicas == 0..(N - 1)
Quorum == N \div 2 + 1
Primary(v) == v % N
Leads(r) == status[r] = "normal" /\ Primary(view[r]) = r
Follows(r) == status[r] = "normal" /\ Primary(view[r]) # r
Sent(kind, v) == {m \in sent : m.kind = kind /\ m.view = v}
Senders(messages) == {m.from : m \in messages}
Max(numbers) == CHOOSE n \in numbers : \A other \in numbers : n >= other
Prefix(l, n) == SubSeq(l, 1, IF n < Len(l) THEN n ELSE Len(l))
Requests(l) == {l[op] : op \in 1..Len(l)}
Message(kind, r, v, l) == [kind |-> kind, from |-> r, view |-> v, log |-> l]

Init == /\ status = [r \in Replicas |-> "normal"]
        /\ view = [r \in Replicas |-> 0] /\ last_normal = view /\ commit = view
        /\ log = [r \in Replicas |-> <<>>]
        /\ table = [r \in Replicas |-> {}] /\ answers = table
        /\ sent = {} /\ crashes = 0

-----------------------------------------------------------------------------
\* Normal operation.

\* ReceiveRequest(p, q): primary p logs a request and sends Prepare.  VRR 4.1, steps 2
\* and 3.  The table keeps p from logging a repeated request.  Requests first arrive in
\* the order of their numbers, which are only names.  Go: internal/models/paper receiveRequest.
ReceiveRequest(p, q) ==
  /\ Leads(p) /\ Len(log[p]) < MaxRequest
  /\ q \notin table[p] \/ Bug("no_client_table")
  /\ q = 1 \/ \E m \in sent : q - 1 \in Requests(m.log)
  /\ log' = [log EXCEPT ![p] = Append(@, q)]
  /\ table' = [table EXCEPT ![p] = @ \cup {q}]
  /\ sent' = sent \cup {Message("Prepare", p, view[p], log'[p])}
  /\ UNCHANGED <<status, view, last_normal, commit, answers, crashes>>

\* ReceivePrepare(r, op): backup r logs the ops up to op and sends PrepareOK.  VRR 4.1,
\* step 4.  Go: internal/models/paper receivePrepare.
ReceivePrepare(r, op) ==
  /\ Follows(r) \/ (Bug("prepare_in_view_change") /\ status[r] = "view_change")
  /\ \E m \in Sent("Prepare", last_normal[r]) :
       /\ Len(m.log) = op /\ op > Len(log[r])
       /\ log' = [log EXCEPT ![r] = m.log]
       /\ table' = [table EXCEPT ![r] = @ \cup Requests(m.log)]
       /\ sent' = sent \cup {Message("PrepareOK", r, m.view, m.log)}
  /\ UNCHANGED <<status, view, last_normal, commit, answers, crashes>>

\* Commit(p, op): primary p commits the ops up to op, which a quorum has logged in this
\* view.  VRR 4.1, steps 5 and 6.  It executes them and replies to their clients.
\* Go: internal/models/paper commitUpTo.
Commit(p, op) ==
  LET holders == {p} \cup Senders({m \in Sent("PrepareOK", view[p]) : Len(m.log) >= op})
  IN /\ Leads(p) /\ op > commit[p] /\ op <= Len(log[p])
     /\ Cardinality(holders) >= IF Bug("commit_without_quorum") THEN Quorum - 1 ELSE Quorum
     /\ commit' = [commit EXCEPT ![p] = op]
     /\ sent' = sent \cup {Message("Commit", p, view[p], Prefix(log[p], op))}
     /\ UNCHANGED <<status, view, last_normal, log, table, answers, crashes>>

\* ReceiveCommit(r, op): backup r executes the ops up to op.  VRR 4.1, step 7.  Backups
\* learn of commits only in this step, so no other message needs a commit number.
\* Go: internal/models/paper receiveCommit.
ReceiveCommit(r, op) ==
  /\ Follows(r) /\ op > commit[r] /\ op <= Len(log[r])
  /\ \E m \in Sent("Commit", view[r]) : Len(m.log) = op
  /\ commit' = [commit EXCEPT ![r] = op]
  /\ UNCHANGED <<status, view, last_normal, log, table, answers, sent, crashes>>

-----------------------------------------------------------------------------
\* View change.

\* Replica r becomes normal in view v with log l.  It rebuilds the client table, because
\* it must accept a request again that l has dropped.  A backup acknowledges the log.
Adopt(r, v, l) ==
  /\ status' = [status EXCEPT ![r] = "normal"]
  /\ view' = [view EXCEPT ![r] = v]
  /\ last_normal' = [last_normal EXCEPT ![r] = v]
  /\ log' = [log EXCEPT ![r] = l]
  /\ table' = [table EXCEPT ![r] =
                 Requests(l) \cup IF Bug("client_table_keeps_dropped") THEN @ ELSE {}]
  /\ sent' = sent \cup IF Primary(v) = r THEN {Message("StartView", r, v, l)}
                       ELSE IF l = <<>> THEN {} ELSE {Message("PrepareOK", r, v, l)}
  /\ UNCHANGED <<commit, crashes>>

\* StartViewChange(r, v): r leaves its view for view v.  VRR 4.2, step 1.  Its timer has
\* fired, or it has heard of that view.  Go: internal/models/paper startViewChange.
StartViewChange(r, v) ==
  /\ status[r] # "recovering" \/ Bug("recovering_votes")
  /\ v = view[r] + 1 \/ (v > view[r] /\ Sent("StartViewChange", v) # {})
  /\ status' = [status EXCEPT ![r] = "view_change"]
  /\ view' = [view EXCEPT ![r] = v]
  /\ sent' = sent \cup {Message("StartViewChange", r, v, <<>>)}
  /\ UNCHANGED <<last_normal, log, commit, table, answers, crashes>>

Vote(r) == [kind |-> "DoViewChange", from |-> r, view |-> view[r], log |-> log[r],
            last_normal |-> last_normal[r]]

\* DoViewChange(r): r sends its log to the new primary, once a quorum has left the old
\* view.  VRR 4.2, step 2.  This vote is a promise to take no part in earlier views.
\* Go: internal/models/paper doViewChange.
DoViewChange(r) ==
  /\ status[r] = "view_change" /\ Primary(view[r]) # r /\ Vote(r) \notin sent
  /\ Cardinality(Senders(Sent("StartViewChange", view[r]))) >= Quorum
  /\ sent' = sent \cup {Vote(r)}
  /\ UNCHANGED <<status, view, last_normal, log, commit, table, answers, crashes>>

\* The log from the later view wins, and then the longer log.  A longer log from an
\* earlier view may end in ops that a later view has replaced.
AtLeast(a, b) == \/ a.last_normal > b.last_normal
                 \/ a.last_normal = b.last_normal /\ Len(a.log) >= Len(b.log)

\* StartView(p, voters): the new primary p starts its view with the best log of the
\* voters.  VRR 4.2, steps 3 and 4.  Any quorum or larger set will do, with or without p.
\* Go: internal/models/paper startView.
StartView(p, voters) ==
  LET votes == {m \in Sent("DoViewChange", view[p]) \cup {Vote(p)} : m.from \in voters}
  IN /\ status[p] = "view_change" /\ Primary(view[p]) = p
     /\ Senders(votes) = voters /\ Cardinality(voters) >= Quorum
     /\ \E best \in votes :
          /\ \A m \in votes : AtLeast(best, m)
          /\ Adopt(p, view[p], IF Bug("primary_keeps_own_log") THEN log[p] ELSE best.log)
     /\ UNCHANGED answers

\* Backup r has not joined view v yet, and has promised nothing that rules v out.
Behind(r, v) == /\ Primary(v) # r /\ status[r] # "recovering"
                /\ v > view[r] \/ (v = view[r] /\ status[r] = "view_change")

\* ReceiveStartView(r, v): r replaces its log by the first log of view v.  VRR 4.2,
\* step 5.  Go: internal/models/paper receiveStartView.
ReceiveStartView(r, v) ==
  /\ Behind(r, v) \/ (Bug("start_view_repeated") /\ Follows(r) /\ v = view[r])
  /\ \E m \in Sent("StartView", v) : Adopt(r, v, m.log)
  /\ UNCHANGED answers

\* StateTransfer(r, s): r has missed a view change, and takes view and log from s.  VRR
\* 5.2: GetState and NewState.  The paper has r cut its log to its commit number before it
\* asks.  If r then votes, an op that committed with r's acknowledgement is lost.
\* Go: internal/models/paper stateTransfer.
StateTransfer(r, s) ==
  /\ status[s] = "normal" /\ Behind(r, view[s])
  /\ Adopt(r, view[s], IF Bug("transfer_truncates") THEN Prefix(log[r], commit[r]) ELSE log[s])
  /\ UNCHANGED answers

-----------------------------------------------------------------------------
\* Recovery.

\* Crash(r): r crashes and restarts.  VRR 4.3.  With a disk it only forgets what it has
\* executed.  Without one it forgets all but its view number and sends Recovery with a new
\* nonce; only a minority may be recovering.  The paper forgets the view number too, and
\* with it a vote (Michael, Ports, Sharma and Szekeres).  Go: internal/models/paper crash.
Crash(r) ==
  /\ crashes < MaxCrash /\ crashes' = crashes + 1
  /\ commit' = [commit EXCEPT ![r] = 0]
  /\ UNCHANGED sent
  /\ IF Durable
     THEN /\ status' = [status EXCEPT ![r] = IF Bug("restart_forgets_vote") THEN "normal" ELSE @]
          /\ view' = [view EXCEPT ![r] = IF Bug("restart_forgets_vote") THEN last_normal[r] ELSE @]
          /\ UNCHANGED <<last_normal, log, table, answers>>
     ELSE /\ Cardinality({s \in Replicas \ {r} : status[s] # "recovering"}) >= Quorum
          /\ status' = [status EXCEPT ![r] = "recovering"]
          /\ view' = [view EXCEPT ![r] = IF Bug("recovery_forgets_view") THEN 0 ELSE @]
          /\ last_normal' = [last_normal EXCEPT ![r] = 0]
          /\ log' = [log EXCEPT ![r] = <<>>]
          /\ table' = [table EXCEPT ![r] = {}]
          /\ answers' = [answers EXCEPT ![r] = IF Bug("recovery_without_nonce") THEN @ ELSE {}]

\* AnswerRecovery(s, r): s sends RecoveryResponse to r.  VRR 4.3, step 2.  Only a primary
\* sends its log.  A later answer replaces an earlier one.  Go: internal/models/paper answerRecovery.
AnswerRecovery(s, r) ==
  LET answer == Message("RecoveryResponse", s, view[s], IF Leads(s) THEN log[s] ELSE <<>>)
  IN /\ status[s] = "normal" /\ status[r] = "recovering" /\ answer \notin answers[r]
     /\ answers' = [answers EXCEPT ![r] = {m \in @ : m.from # s} \cup {answer}]
     /\ UNCHANGED <<status, view, last_normal, log, commit, table, sent, crashes>>

\* Recover(r): r takes the log of the primary of the latest view that it knows.  VRR 4.3,
\* step 3.  The answers come from enough replicas to meet every quorum that r was in.
\* Go: internal/models/paper recoverFrom.
Recover(r) ==
  LET v == Max({view[r]} \cup {m.view : m \in answers[r]})
  IN /\ status[r] = "recovering" /\ Cardinality(answers[r]) > N - Quorum
     /\ \E m \in answers[r] : m.view = v /\ m.from = Primary(v) /\ Adopt(r, v, m.log)
     /\ answers' = [answers EXCEPT ![r] = IF Bug("recovery_without_nonce") THEN @ ELSE {}]

-----------------------------------------------------------------------------
Next ==
  \E r \in Replicas :
    \/ \E n \in 1..MaxRequest :
         ReceiveRequest(r, n) \/ ReceivePrepare(r, n) \/ Commit(r, n) \/ ReceiveCommit(r, n)
    \/ \E v \in 1..MaxView : StartViewChange(r, v) \/ ReceiveStartView(r, v)
    \/ DoViewChange(r)
    \/ \E voters \in SUBSET Replicas : StartView(r, voters)
    \/ \E s \in Replicas \ {r} : StateTransfer(r, s) \/ AnswerRecovery(r, s)
    \/ Crash(r)
    \/ Recover(r)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
Commits == {m \in sent : m.kind = "Commit"}
IsPrefix(a, b) == Prefix(b, Len(a)) = a

\* Agreement: each replica still has the ops that it has executed, and they agree with
\* every commit.  Mutant commit_without_quorum breaks it.
Agreement ==
  \A r \in Replicas :
    LET executed == Prefix(log[r], commit[r])
    IN /\ Len(executed) = commit[r]
       /\ \A c \in Commits : IsPrefix(executed, c.log) \/ IsPrefix(c.log, executed)

\* CommittedSurvive: every view starts with the ops that commit in earlier views.  Mutants
\* commit_without_quorum, prepare_in_view_change, primary_keeps_own_log,
\* transfer_truncates, recovering_votes, recovery_forgets_view and restart_forgets_vote
\* break it.
CommittedSurvive ==
  \A c \in Commits : \A m \in sent :
    m.kind = "StartView" /\ m.view > c.view => IsPrefix(c.log, m.log)

\* AcknowledgedKept: a backup has what it acknowledged in its view.  Mutants
\* start_view_repeated and recovery_without_nonce break it.
AcknowledgedKept ==
  \A r \in Replicas : \A m \in Sent("PrepareOK", view[r]) :
    m.from = r /\ status[r] = "normal" => IsPrefix(m.log, log[r])

\* AtMostOnce: no request commits as two ops.  Mutant no_client_table breaks it.
AtMostOnce == \A c \in Commits : Cardinality(Requests(c.log)) = Len(c.log)

\* NoRequestIgnored: a replica refuses only requests that are in its log.  Otherwise a
\* client waits forever once that replica is primary.  Mutant client_table_keeps_dropped
\* breaks it.
NoRequestIgnored == \A r \in Replicas : table[r] \subseteq Requests(log[r])
=============================================================================
