---- MODULE Grow ----
(* A set that is large enough for the evaluator to sort it itself. *)
EXTENDS Naturals, FiniteSets
VARIABLE set
Init == set = {[id |-> i] : i \in 1..40}
Add(i) == set' = set \cup {[id |-> i]}
Next == \E i \in 1..99 : Add(i)
Size == Cardinality(set)
HasAll == set = {[id |-> i] : i \in (1..40) \cup {60, 65, 70}}
====
