---- MODULE Account ----
EXTENDS Naturals
VARIABLES total, open
Pay(n) == \/ open /\ total >= 0 /\ total' = total + 2 * n /\ UNCHANGED open
          \/ total >= n + 1 /\ total' = total - n /\ UNCHANGED open
Close == open /\ open' = FALSE /\ UNCHANGED total
Next == \/ \E n \in 1..2 : Pay(n)
        \/ Close
        \/ ~open /\ open' = TRUE /\ total' = 0
Spec == total = 2 /\ open = TRUE /\ [][Next]_total
====
