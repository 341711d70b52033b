---- MODULE Silent ----
EXTENDS Naturals
VARIABLES x, pc
C == INSTANCE Count WITH
       n <- x
Spec == x = 0 /\ pc = 0 /\ [][UNCHANGED <<x, pc>>]_x
Low == x < 2
====
