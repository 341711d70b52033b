---- MODULE Late ----
(* The user's own Init holds, but that of the refined module does not. *)
EXTENDS Naturals
VARIABLE n
Init == n = 1
Next == n' = (n + 1) % 3
Abstract == INSTANCE Counter
Refines == Abstract!Spec
====
