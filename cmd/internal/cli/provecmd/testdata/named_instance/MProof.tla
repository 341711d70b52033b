---- MODULE MProof ----
EXTENDS M
Shapes == x \in {0, 1, 2}
Inductive == Shapes /\ Claim
Safety == Claim
====
