---- MODULE M ----
EXTENDS Integers
CONSTANT N
VARIABLE busy
Init == busy = [n \in 1..N |-> FALSE]
Next == \E n \in 1..N : busy' = [busy EXCEPT ![n] = TRUE]
Idle == \A n \in 1..N : n >= 100 => ~busy[n]
====
