---- MODULE MProof ----
EXTENDS M
Shapes == x \in Nat
Inductive == Shapes
Safety == Shapes
====
