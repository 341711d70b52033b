---- MODULE M ----
EXTENDS Integers
VARIABLE x
None == CHOOSE v : v \notin 1..2
Init == x = None
Next == x' \in 1..2
Claim == x \in Int
====
