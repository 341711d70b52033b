---- MODULE Gate ----
(* A node asks, enters and leaves. Only n1 is treated fairly while the door swings. *)
EXTENDS Naturals, TLC
CONSTANTS n1, n2
VARIABLES at, door
vars == <<at, door>>
Node == {n1, n2}
Init == at = [n \in Node |-> 0] /\ door \in {"open", "shut", "stuck", "broken"}
Go(n, from, to) == at[n] = from /\ at' = [at EXCEPT ![n] = to] /\ UNCHANGED door
Ask(n) == door # "stuck" /\ Go(n, 0, 1)
Enter(n) == door = "open" /\ Go(n, 1, 2)
Leave(n) == Go(n, 2, 0)
Swing == /\ door # "stuck" /\ Assert(door # "broken", "no door")
         /\ door' = (IF door = "open" THEN "shut" ELSE "open") /\ UNCHANGED at
Next == Swing \/ \E n \in Node : Ask(n) \/ Enter(n) \/ Leave(n)
Spec == Init /\ [][Next]_vars /\ (\A n \in Node : WF_vars(Enter(n))) /\ SF_vars(Enter(n1))
Alone == at[n1] + at[n2] < 4
Stays == [][at[n2] = 2 => at'[n2] = 2]_vars
Served == \A n \in Node : at[n] = 1 ~> at[n] = 2
Opens == []<>(door = "open")
====
