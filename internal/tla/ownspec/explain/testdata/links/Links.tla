---- MODULE Links ----
EXTENDS Naturals
VARIABLE sent
Init == sent = [link \in {<<1, 2>>, <<2, 1>>} |-> 0]
Send(n) == sent' = [sent EXCEPT ![<<n, 3 - n>>] = 1]
Next == \E n \in 1..2 : Send(n)
====
