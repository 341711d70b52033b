---- MODULE Count ----
\* Init has a state, and the constraint excludes it.
EXTENDS Naturals
VARIABLE x
Spec == x = 0 /\ [][x' = x + 1]_x
Small == x < 3
Bound == x > 5
====
