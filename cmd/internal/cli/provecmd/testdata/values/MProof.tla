---- MODULE MProof ----
EXTENDS M
Shapes == /\ texts \subseteq {"a\"b", "back\\slash", "größe", "", "two\nlines", "tab\t"}
          /\ table \in [{"a", "b c"} -> Int] /\ sets \subseteq SUBSET (1..3)
          /\ pairs \in [(1..2) \X {"x"} -> Seq(Int)] /\ rows \in [{1, 2} -> [2..1 -> Int]]
Inductive == Shapes
Safety == Shapes
====
