---- MODULE Count ----
\* Rises is true, but TLC cannot read it.
EXTENDS Naturals
VARIABLE x
Spec == x = 0 /\ [][x' = IF x < 2 THEN x + 1 ELSE x]_x
Rises == LET Up == x' > x IN [][Up]_x
====
