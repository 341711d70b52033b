---- MODULE Halves ----
EXTENDS Naturals
VARIABLES left, right
Init == left = 1 /\ right = 1
Next == left' = 0 /\ right' = 0
Abstract == INSTANCE Account WITH total <- left + right, open <- TRUE \/ left = 0
Refines == Abstract!Spec
Steps == [][Abstract!Next]_<<left, right>>
====
