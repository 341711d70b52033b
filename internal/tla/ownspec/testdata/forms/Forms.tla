---- MODULE Forms ----
(* Each way in which Next can reach an action, and each kind of value. *)
EXTENDS Naturals, Sequences
CONSTANT Shout(_, _)
VARIABLES n, queue, text
C == INSTANCE Counter WITH count <- n
Odd == "a \"b\" \\ ==== %20"

Init == n \in {0, 1} /\ queue = <<>> /\ text = ""
Push(v) == Len(queue) < 2 /\ queue' = Append(queue, v) /\ UNCHANGED <<n, text>>
Pop == queue # <<>> /\ queue' = Tail(queue) /\ UNCHANGED <<n, text>>
Reset == n' = 0 /\ UNCHANGED <<queue, text>>
Say(s) == Shout(s, text') /\ UNCHANGED <<n, queue>>
Assign(s, to) == to = s
Next ==
    \/ C!Step /\ UNCHANGED <<queue, text>>
    \/ CASE n = 3 -> Reset [] OTHER -> \E <<a, b>> \in {<<1, 2>>} : Push(a + b)
    \/ LET Drop == Pop IN IF n = 0 THEN FALSE ELSE Drop
    \/ \E s \in {Odd, "bad"} : Say(s)

Sound == text # "bad"
Values == [set |-> {[a |-> 1, b |-> n], [a |-> 2, b |-> n]}, zero |-> [i \in 0..1 |-> i = n],
           pairs |-> [p \in {<<1, 2>>} |-> n]]
====
