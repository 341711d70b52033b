---- MODULE MProof ----
EXTENDS M
Scope == N \in Nat \ {0}
Safety == Few
====
