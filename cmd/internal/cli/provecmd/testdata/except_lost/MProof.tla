---- MODULE MProof ----
EXTENDS M
Scope == N \in Nat
Shapes == x \in Nat
Inductive == Shapes /\ Inv
Safety == Inv
====
