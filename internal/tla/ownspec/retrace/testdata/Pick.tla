---- MODULE Pick ----
(* A repair has narrowed the nodes that Take may choose. *)
VARIABLES alive, taken
Init == alive = {"b"} /\ taken = {}
Take(n) == taken' = taken \cup {n} /\ UNCHANGED alive
Next == \E n \in {"a", "b"} \cap alive : Take(n)
Inv == taken \subseteq alive
====
