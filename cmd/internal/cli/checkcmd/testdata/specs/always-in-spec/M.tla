---- MODULE M ----
EXTENDS Naturals
VARIABLE x
Init == x = 0
Next == x' = (x + 1) % 5
Below(n) == [](x < n)
Fair == Init /\ [][Next]_x /\ WF_x(Next)
Spec == Fair /\ Below(3)
Small == x < 4
Large == x < 9
THEOREM Grows == Fair => <>(x = 4)
====
