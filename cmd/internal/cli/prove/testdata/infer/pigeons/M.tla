---- MODULE M ----
EXTENDS Integers
VARIABLE hole
Pigeon == {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15}
TypeOK == hole \in [Pigeon -> 1..15]
Init == TypeOK
Next == UNCHANGED hole
TwoShareAHole == \E a, b \in Pigeon : a # b /\ hole[a] = hole[b]
====
