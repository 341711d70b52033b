---- MODULE M ----
EXTENDS Naturals, Sequences
VARIABLE x
Init == x = 0
AnyStart == x \in Nat
Next == x' = 1 - x
Small == x < 2
HasPath == \E p \in {q \in Seq({0, 1}) : Len(q) = 1} : p[1] = x
InUnion == \E n \in UNION {Nat} : n = x
====
