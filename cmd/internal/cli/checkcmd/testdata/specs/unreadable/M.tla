---- MODULE M ----
\* Each formula after Spec is correct TLA+ that TLC cannot evaluate.
EXTENDS Naturals
VARIABLE x
Init == x = 0
Next == x' = 1 - x
Spec == Init /\ [][Next]_x
Action == <><<Next>>_x
Hidden == \EE y : [](x = y)
Unbounded == \E n : n = x
Large == 2147483647 + x > 0
Early == Init /\ [][x' # x /\ x' \in 0..1]_x
====
