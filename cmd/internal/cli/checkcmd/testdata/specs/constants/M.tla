---- MODULE M ----
\* TLC replaces the definitions none and Never by their values before it starts.
EXTENDS Naturals
VARIABLE x
none == << >>
Next == \E n \in 0..2 : x' = n /\ UNCHANGED <<none>>
Spec == x = 0 /\ [][Next]_x
Small == x < 3
Never == 1 > 2
====
