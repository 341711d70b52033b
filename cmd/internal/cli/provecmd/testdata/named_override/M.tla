---- MODULE M ----
EXTENDS Integers
VARIABLE x
Limit == 1
Init == x = 0
Next == x < Limit /\ x' = x + 1
Claim == x <= 1
====
