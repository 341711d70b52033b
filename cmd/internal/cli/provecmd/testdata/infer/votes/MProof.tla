---- MODULE MProof ----
EXTENDS M, Integers
Scope == Member \in SUBSET Int
Safety == OneLeader
====
