---- MODULE Limits ----
(* Low is violated at once. High holds in all 6,400 states. *)
EXTENDS Naturals
VARIABLES x, y
Init == x = 0 /\ y = 0
Next == \/ x' = (x + 1) % 80 /\ y' = y
        \/ y' = (y + 1) % 80 /\ x' = x
Low == x < 2
High == y < 80
====
