---- MODULE Replica ----
EXTENDS Integers
VARIABLES version, msgs
Init == version = 0 /\ msgs = {[kind |-> "update", version |-> v] : v \in 1..2}
Install(m) == /\ m.kind = "update"
              /\ m.version > version
              /\ version' = m.version /\ UNCHANGED msgs
Lose(m) == msgs' = msgs \ {m} /\ UNCHANGED version
Next == \E m \in msgs : Install(m) \/ Lose(m)
====
