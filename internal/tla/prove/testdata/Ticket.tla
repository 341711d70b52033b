-------------------------------- MODULE Ticket --------------------------------
(* A ticket lock. Its counters have no bound, so the other processes can take  *)
(* steps forever while one waits.                                              *)
EXTENDS Integers
CONSTANTS Procs, Bugs
BugNames ==
  { "forgets_to_serve", \* Leave does not call the next ticket: a deadlock
    "barging" }         \* a newcomer may go in front: starvation without a deadlock
VARIABLES pc, ticket, next, serving
vars == <<pc, ticket, next, serving>>

Init == /\ pc = [p \in Procs |-> "idle"] /\ ticket = [p \in Procs |-> 0]
        /\ next = 0 /\ serving = 0

Take(p) == /\ pc[p] = "idle" /\ pc' = [pc EXCEPT ![p] = "waiting"]
           /\ ticket' = [ticket EXCEPT ![p] = next] /\ next' = next + 1
           /\ UNCHANGED serving

Enter(p) == /\ pc[p] = "waiting" /\ ticket[p] = serving
            /\ pc' = [pc EXCEPT ![p] = "inside"] /\ UNCHANGED <<ticket, next, serving>>

Leave(p) == /\ pc[p] = "inside" /\ pc' = [pc EXCEPT ![p] = "idle"]
            /\ serving' = IF "forgets_to_serve" \in Bugs THEN serving ELSE serving + 1
            /\ UNCHANGED <<ticket, next>>

Barge(p) == /\ "barging" \in Bugs /\ pc[p] = "idle" /\ \A q \in Procs : pc[q] # "inside"
            /\ pc' = [pc EXCEPT ![p] = "inside"] /\ serving' = serving - 1
            /\ ticket' = [ticket EXCEPT ![p] = serving - 1] /\ UNCHANGED next

Next == \E p \in Procs : Take(p) \/ Enter(p) \/ Leave(p) \/ Barge(p)
Spec == Init /\ [][Next]_vars /\ \A q \in Procs : WF_vars(Enter(q)) /\ WF_vars(Leave(q))

Exclusion == \A p, q \in Procs : pc[p] = "inside" /\ pc[q] = "inside" => p = q
NoStarvation == \A p \in Procs : pc[p] = "waiting" ~> pc[p] = "inside"
===============================================================================
