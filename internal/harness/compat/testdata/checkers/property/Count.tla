---- MODULE Count ----
\* Small is false in state 4, and the cfg lists it under PROPERTY.
EXTENDS Naturals
VARIABLE x
Spec == x = 0 /\ [][x' = (x + 1) % 5]_x
Small == x < 3
====
