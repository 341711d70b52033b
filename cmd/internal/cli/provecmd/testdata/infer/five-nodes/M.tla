---- MODULE M ----
EXTENDS Integers
CONSTANT N
VARIABLE woken
Init == woken = 0
Wake == woken < N /\ woken' = woken + 1
Next == Wake
TypeOK == woken \in Nat
Few == woken < 5
====
