---- MODULE Locker ----
\* Without Rent's guard, a guest takes a rented locker. Serve waits for another process.
VARIABLES owner, pc
Guest == {"ann", "bob"}
Init == owner = "nobody" /\ pc = [p \in {"cook", "waiter"} |-> "start"]
Rent(g) == owner = "nobody" /\ owner' = g /\ UNCHANGED pc
Open == owner # "nobody" /\ owner \in Guest /\ owner' = "nobody" /\ UNCHANGED pc
Finish(p) == pc' = [pc EXCEPT ![p] = "Done"] /\ UNCHANGED owner
Cook == pc["cook"] = "start" /\ pc' = [pc EXCEPT !["cook"] = "Done"] /\ UNCHANGED owner
Serve == /\ pc["waiter"] = "start"
         /\ pc["cook"] = "Done"
         /\ Finish("waiter")
Terminating == (\A p \in DOMAIN pc : pc[p] = "Done") /\ UNCHANGED <<owner, pc>>
Spec == Init /\ [][Cook \/ Serve \/ Terminating \/ Open \/ \E g \in Guest : Rent(g)]_<<owner, pc>>
Known == owner \in Guest \cup {"nobody"}
====
