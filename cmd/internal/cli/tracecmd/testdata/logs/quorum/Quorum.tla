---- MODULE Quorum ----
EXTENDS FiniteSets, Naturals
CONSTANT Node
VARIABLE votes
Init == votes = {}
Vote(n) == votes' = votes \cup {n}
Half(S) == Cardinality(S) \div 2
Win(n) == Cardinality(votes) > Half(Node \ {n}) /\ votes' = {}
Alone(n) == (\A m \in Node : m \notin votes) /\ Cardinality(votes) = 0 /\ votes' = {n}
Counts == \E n \in Node : Vote(n) \/ Win(n)
CountsNoNodes == \E n \in Node : Vote(n) \/ Alone(n)
\* It has no value for a vote of n2.
Defined == [][\A n \in votes' \ votes : n = "n2" => \E k \in Nat : k > 0]_votes
====
