---- MODULE M ----
EXTENDS Integers, Sequences, FiniteSets
CONSTANT N
VARIABLE x
Init == x = 5
Next == x' = Append([[i \in 1..2 |-> 0] EXCEPT ![1] = 5], 1)[1]
Inv == x = 5
====
