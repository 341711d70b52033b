---- MODULE M ----
\* The queue never has more than one state, so a search that is stopped may find it empty.
EXTENDS Naturals
CONSTANT Last
VARIABLE x
Init == x = 0
Up == x # Last /\ x' = x + 1
Down == x < 0 /\ x' = 0
Next == Up \/ Down
Natural == x >= 0
====
