---- MODULE M ----
EXTENDS Integers
VARIABLE x
Init == x = 0
RECURSIVE Down(_)
Down(n) == IF n = 0 THEN x' = 0 ELSE Down(n - 1)
Next == Down(x)
====
