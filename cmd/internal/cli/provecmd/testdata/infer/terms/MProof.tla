---- MODULE MProof ----
EXTENDS M, Integers
Scope == Node \in SUBSET Int
Safety == NoneAhead
====
