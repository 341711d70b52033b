---- MODULE Counter ----
EXTENDS Naturals
VARIABLE count
Add(k) == count + k < 4 /\ count' = count + k
Step == \E k \in 1..2 : Add(k)
====
