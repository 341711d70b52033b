---- MODULE MProof ----
EXTENDS M
Scope == Limit \in Nat
Shapes == x \in Nat
Named == {"Limit"}
Inductive == Shapes /\ Claim
Safety == Claim
====
