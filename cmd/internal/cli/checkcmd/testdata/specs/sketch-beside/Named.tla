---- MODULE Named ----
EXTENDS Gcd
VARIABLES x, pc
C == INSTANCE Count WITH n <- x
Spec == C!Spec
Low == x < Gcd(2, 4)
====
