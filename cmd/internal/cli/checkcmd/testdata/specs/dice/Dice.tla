---- MODULE Dice ----
(* Each state has a successor, but TLC draws one value and soon misses it. *)
EXTENDS Naturals, TLC
VARIABLE n
Init == n = 0
Next == RandomElement(1..1000) = 1 /\ n' = n + 1
Inv == n >= 0
====
