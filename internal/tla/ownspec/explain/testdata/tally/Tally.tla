---- MODULE Tally ----
\* Each action of each node has the same effect.
EXTENDS Naturals
CONSTANT Node
VARIABLES total, seen
Init == total = 0 /\ seen = [n \in Node |-> 0]
Add(n) == total' = total + 1 /\ UNCHANGED seen
Retry(n) == total' = total + 1 /\ UNCHANGED seen
Sweep == \E n \in Node : seen[n] = 0 /\ total' = total + 1 /\ UNCHANGED seen
Next == (\E n \in Node : Add(n) \/ Retry(n)) \/ Sweep
Spec == Init /\ [][Next]_<<total, seen>>
====
