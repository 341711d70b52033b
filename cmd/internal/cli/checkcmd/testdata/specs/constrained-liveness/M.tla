---- MODULE M ----
\* Stays is false in every behaviour, but no fair behaviour is within the constraint.
EXTENDS Naturals
VARIABLE x
Next == x' = x + 1
Spec == x = 0 /\ [][Next]_x /\ WF_x(Next)
Small == x < 3
Stays == <>[](x = 0)
====
