---- MODULE M ----
EXTENDS Integers
VARIABLE x
Init == x = 0
Next == x' = (x + 1) % 4
TypeOK == x \in Nat /\ x < 4
Small == x < 5
Safety == []Small
Scope == "the whole system"
====
