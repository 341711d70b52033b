---- MODULE MProof ----
EXTENDS M
Scope == TRUE
Safety == TwoShareAHole
====
