---- MODULE Count ----
(* The counter lacks the fairness of Bit, and Reset lacks an UNCHANGED. *)
EXTENDS Naturals
VARIABLES x, y
Add == x < 2 /\ x' = x + 1 /\ UNCHANGED y
Reset == x = 2 /\ x' = 0
Next == Add \/ Reset
Spec == x = 0 /\ y = 0 /\ [][Next]_<<x, y>>
Low == INSTANCE Bit WITH bit <- x % 2
Refines == Low!Spec
====
