---- MODULE Grow ----
(* Values that are large enough for the evaluator to keep, hash and index them in its own way. *)
EXTENDS Naturals, FiniteSets, Sequences
VARIABLES set, inbox
Msg(i) == [id |-> i, body |-> <<i % 3, "x">>]
Long == [id |-> 0, body |-> [k \in 1..99 |-> 1000 + k]]
Allowed == {Msg(i) : i \in 1..900} \cup {Long}
Init ==
    /\ set = {Msg(i) : i \in 1..200} \cup {Long}
    /\ inbox = [ids |-> {i : i \in 1..130}, all |-> set, log |-> [i \in 1..40 |-> Msg(i)]]

Add(i) == set' = set \cup {Msg(i)} /\ UNCHANGED inbox
Drop(m) == set' = set \ {m} /\ UNCHANGED inbox
Ack(id) == inbox' = [inbox EXCEPT !.ids = @ \ {id}] /\ UNCHANGED set
Handle(m) == Drop(m) \/ Ack(m.id)
Move == \E m \in inbox.all : set' = set \cup {m} /\ inbox' = [inbox EXCEPT !.all = @ \ {m}]
Rebuild == set' = {m \in set : TRUE} /\ UNCHANGED inbox
Push(i) == inbox' = [inbox EXCEPT !.log = Append(@, Msg(i))] /\ UNCHANGED set
Cut == inbox' = [inbox EXCEPT !.log = SubSeq(@, 1, 40)] /\ UNCHANGED set
Next ==
    \/ \E i \in 1..999 : Add(i) \/ Push(i)
    \/ \E k \in {1, 2}, m \in set : Handle(m) \/ Ack(m.id + 500)
    \/ Move \/ Rebuild \/ Cut

TypeOK == set \subseteq Allowed
Size == Cardinality(set)
Ids == {m.id : m \in set}
\* TLC's own representation of a set must give the same results.
Copy == {m : m \in set}
Agrees ==
    /\ set = Copy /\ Copy = set /\ set # {} /\ set # Copy \ {Long} /\ {set} = {Copy}
    /\ set \cap Copy = Copy /\ set \cup Copy = Copy /\ set \ Copy = {} /\ {Long} \cup set = set
    /\ set \in SUBSET Copy /\ UNION {set, {}} = Copy /\ [a : set] = [a : Copy]
    /\ (CHOOSE m \in set : TRUE) = (CHOOSE m \in Copy : TRUE) /\ DOMAIN [m \in set |-> 0] = set
====
