---- MODULE MProof ----
EXTENDS Integers
VARIABLE x
I == INSTANCE M
Init == I!Init
Next == x' = x + 1
Shapes == x \in Nat
Inductive == Shapes
Safety == Shapes
====
