---- MODULE Store ----
\* A store of small numbers.
EXTENDS Naturals
CONSTANT Key
VARIABLE data
Init == data = [k \in Key |-> 0]
Put(k, v) == data' = [data EXCEPT ![k] = v]
Get(k, v) == data[k] = v /\ UNCHANGED data
Next == \E k \in Key, v \in 0..3 : Put(k, v) \/ Get(k, v)
Spec == Init /\ [][Next]_data
====
