------------------------------ MODULE TicketProof ------------------------------
(* Each waiting process gets the lock, for any number of processes.             *)
EXTENDS Ticket

Scope == Procs \in SUBSET Int /\ Bugs = {}
Shapes == /\ pc \in [Procs -> {"idle", "waiting", "inside"}] /\ ticket \in [Procs -> Int]
          /\ next \in Int /\ serving \in Int

Active == { p \in Procs : pc[p] # "idle" }
InLine == /\ serving <= next
          /\ \A p \in Active : /\ serving <= ticket[p] /\ ticket[p] < next
                               /\ pc[p] = "inside" => ticket[p] = serving
OneHolder == \A p, q \in Active : ticket[p] = ticket[q] => p = q
NoGap == \A t \in serving..next - 1 : \E p \in Active : ticket[p] = t

Inductive == Shapes /\ InLine /\ OneHolder /\ NoGap
Safety == Exclusion

Served == Spec => NoStarvation
Liveness == Served

ServedRank(p) == <<ticket[p] - serving, \A q \in Procs : pc[q] # "inside">>
ServedDueEnter(p, q) == pc[q] = "waiting" /\ ticket[q] = serving
ServedDueLeave(p, q) == pc[q] = "inside"
================================================================================
