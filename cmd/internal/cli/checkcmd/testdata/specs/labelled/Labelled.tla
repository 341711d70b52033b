---- MODULE Labelled ----
\* A variable has the name under which ITF has the label of a step.
EXTENDS Naturals
VARIABLES n, action_taken
Init == n = 0 /\ action_taken = "none"
Next == n' = n + 1 /\ action_taken' = "add"
Spec == Init /\ [][Next]_<<n, action_taken>>
Small == n < 2
====
