---- MODULE MProof ----
EXTENDS M
ProofScope == TRUE
Shapes == TypeOK
Inductive == Shapes
====
