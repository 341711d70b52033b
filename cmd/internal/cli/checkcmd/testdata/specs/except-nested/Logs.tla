---- MODULE Logs ----
EXTENDS Naturals, Sequences
VARIABLE x
Spec == x = 0 /\ [][x' = 1 - x]_x
Node == [[log |-> [i \in 1..3 |-> 0]] EXCEPT !.log[2] = x]
\* False when x = 1.
SecondIsZero == Tail(Node.log)[1] = 0
====
