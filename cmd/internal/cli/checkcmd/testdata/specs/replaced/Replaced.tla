---- MODULE Replaced ----
\* The cfg replaces an action, so TLC names a step after a definition that Next does not call.
EXTENDS Naturals
VARIABLE n
Init == n = 0
Add == n' \in Nat
AddOne == n' = n + 1
Reset == n' = 0
Next == Add \/ Reset
Spec == Init /\ [][Next]_n
Small == n < 2
====
