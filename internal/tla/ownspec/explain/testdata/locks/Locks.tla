---- MODULE Locks ----
\* Each step changes the entry of one transaction and that of one key.
EXTENDS Naturals
VARIABLES owner, taken
Txn == {"t1", "t2"}
Key == {"a", "b"}
Init == owner = [k \in Key |-> "none"] /\ taken = [t \in Txn |-> 0]
Lock(t, k) == /\ owner[k] = "none" /\ owner' = [owner EXCEPT ![k] = t]
              /\ taken' = [taken EXCEPT ![t] = @ + 1]
Next == \E t \in Txn, k \in Key : Lock(t, k)
Spec == Init /\ [][Next]_<<owner, taken>>
====
