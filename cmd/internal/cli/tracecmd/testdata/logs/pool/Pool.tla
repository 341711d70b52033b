---- MODULE Pool ----
EXTENDS Integers
VARIABLES free, taken
Init == free = {1} /\ taken = 0
Take == \E s \in free : free' = free \ {s} /\ taken' = taken + 1
Skip(n) == n \notin {1, 2} /\ taken' = 0 /\ free' = {1}
Next == Take \/ \E n \in 0..1 : Skip(n)
====
