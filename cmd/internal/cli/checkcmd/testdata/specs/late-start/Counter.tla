---- MODULE Counter ----
EXTENDS Naturals
VARIABLE n
Init == n = 0
Spec == Init /\ [][n' = (n + 1) % 3]_n
====
