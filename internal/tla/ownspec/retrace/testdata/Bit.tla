---- MODULE Bit ----
EXTENDS Naturals
VARIABLE bit
Flip == bit' = 1 - bit
Spec == bit = 0 /\ [][Flip]_bit /\ WF_bit(Flip)
====
