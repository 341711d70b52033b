---- MODULE Twin ----
EXTENDS Gcd
VARIABLES n, pc
C == INSTANCE Count
Spec == C!Spec
Low == n < 2
====
