------------------------------- MODULE Recovery ------------------------------
(* Restart from disk. VRR 4.3 recovers a replica that has no disk. Here a replica       *)
(* restarts with its durable view and log (R1, R2). It then sends a probe               *)
(* (RequestStartView), and adopts the log in the primary's answer (R11).                *)
(*                                                                                      *)
(* The replica must recover from a fresh answer (R4). A delayed StartView from before   *)
(* the crash would erase ops that the replica has acknowledged (mutant no_nonce,        *)
(* iggy#3767).                                                                          *)
(*                                                                                      *)
(* Under EarlyPrepare a backup can be ahead of its primary (R23). A restarted primary   *)
(* must not continue in its view, because it would give an op number out twice (mutant  *)
(* primary_resumes). A primary must not answer a probe with a log that lacks an op that *)
(* the prober has acknowledged (mutant answer_before_store).                            *)
EXTENDS ViewChange

Resumes(r) == Bug("primary_resumes") /\ IsPrimary(r)

\* Restart(r): r crashes and comes back with what was durable: its view, log view,
\* headers and bodies (R2, R3).  It learns its commit numbers again from the primary.
\* Go: model/vsr Restart; impl/vsr New(Config, Recovered).
Restart(r) ==
  /\ restarts < MaxCrash
  /\ restarts' = restarts + 1
  /\ status' = [status EXCEPT ![r] = IF Resumes(r) THEN @ ELSE "recovering"]
  /\ LET n == Contiguous(r)
         rebuilt == LazyLogView \/ Bug("headers_volatile") \* from the journal alone
         log == IF rebuilt THEN SubSeq(headers[r], 1, n) ELSE headers[r]
         last == IF n = 0 THEN 0 ELSE headers[r][n].view
     IN /\ headers' = [headers EXCEPT ![r] = log]
        /\ bodies' = IF rebuilt THEN [bodies EXCEPT ![r] = { b \in @ : b.op <= n }] ELSE bodies
        /\ view' = [view EXCEPT ![r] =
             CASE Bug("volatile_view") -> last
               [] Bug("send_first") /\ status[r] = "view_change" -> log_view[r]
               [] OTHER -> @]
        /\ log_view' = [log_view EXCEPT ![r] =
             CASE Bug("volatile_view") -> last
               [] LazyLogView -> log_view_durable[r]
               [] OTHER -> @]
  /\ commit_min' = [commit_min EXCEPT ![r] = 0]
  /\ commit_max' = [commit_max EXCEPT ![r] = 0]
  /\ pipeline' = [pipeline EXCEPT ![r] = IF Resumes(r) THEN headers[r] ELSE <<>>]
  /\ merged' = [merged EXCEPT ![r] = <<>>]
  /\ answers' = [answers EXCEPT ![r] = {}]
  /\ Gc(Network)
  /\ UNCHANGED <<log_view_durable, requests, acknowledged>>

\* True if r has acknowledged a prepare that primary p is still writing. The code cannot
\* see acknowledgements in flight. It waits for every prepare that it had sent when the
\* probe arrived, and a recovering replica acknowledges no later one.
Ahead(r, p) == \E e \in Entries(Unstored(p)) : <<r, e>> \in prepare_oks[view[p]]

\* AnswerProbe(p, r): a primary answers the probe (RequestStartView) of a recovering
\* replica with its current log and commit number.  The answer repeats the incarnation
\* number of the probe, which proves that it was sent after the restart (R4, R11).
\* Go: model/vsr AnswerProbe; impl/vsr Replica.onRequestStartView.
AnswerProbe(p, r) ==
  /\ status[r] = "recovering" /\ p # r /\ IsPrimary(p) /\ view[p] >= view[r]
  /\ Ahead(r, p) => Bug("answer_before_store")
  /\ answers' = [answers EXCEPT ![r] = @ \cup
       {[view |-> view[p], log |-> headers[p], commit |-> commit_max[p]]}]
  /\ answers' # answers
  /\ UNCHANGED <<replicaVars, viewNetwork, bounds, acknowledged>>

\* Recover(r, v): r adopts an answer to its own probe.
\* Go: model/vsr Recover; impl/vsr Replica.onStartView.
Recover(r, v) ==
  /\ status[r] = "recovering"
  /\ \E m \in answers[r] : m.view = v /\ Adopt(r, v, m.log, m.commit)
=============================================================================
