---- MODULE MProof ----
EXTENDS M, Integers
Scope == Job \in SUBSET Int
Shapes == TypeOK
Inductive == Shapes /\ Short
Safety == Short
====
