---- MODULE M ----
(* Values that TLC and the translation write differently. *)
EXTENDS Integers, Sequences
VARIABLES texts, table, sets, pairs, rows
Init == /\ texts = {"a\"b", "back\\slash", "größe", "", "two\nlines", "tab\t"}
        /\ table = [k \in {"a", "b c"} |-> -1]
        /\ sets = SUBSET (1..2)
        /\ pairs = [p \in (1..2) \X {"x"} |-> <<>>]
        /\ rows = [i \in {1, 2} |-> [j \in 2..1 |-> 0]]
Next == /\ sets' = {1..3, {}} /\ pairs' = [pairs EXCEPT ![<<1, "x">>] = <<1>>]
        /\ UNCHANGED <<texts, table, rows>>
====
