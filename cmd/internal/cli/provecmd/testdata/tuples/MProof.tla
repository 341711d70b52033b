---- MODULE MProof ----
EXTENDS M
Scope == Names \in SUBSET STRING
Shapes == weight \in [Names \X Names -> 0..2] /\ link \subseteq Names \X Names
Inductive == Shapes /\ NoLoop
Safety == NoLoop
====
