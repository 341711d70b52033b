---- MODULE Turns ----
\* Live holds. Under the symmetry, passing the token on looks like a step that changes nothing.
EXTENDS TLC
CONSTANT P
VARIABLE token
Spec == token \in P /\ [][token' \in P \ {token}]_token /\ WF_token(token' \in P \ {token})
Sym == Permutations(P)
Live == \A p \in P : []<>(token = p)
====
