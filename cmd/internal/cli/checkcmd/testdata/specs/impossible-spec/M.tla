---- MODULE M ----
\* No behaviour satisfies Spec, so it implies every temporal property.
EXTENDS Naturals
VARIABLE x
Init == x = 0
Next == x' = 1 - x
Spec == Init /\ [][Next]_x /\ []<>(x = 2)
Never == <>(x = 5)
====
