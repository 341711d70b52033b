---- MODULE MProof ----
EXTENDS M
Scope == N \in Nat
Shapes == busy \in [1..N -> BOOLEAN]
Axioms == Idle
Inductive == Shapes
Safety == Idle
====
