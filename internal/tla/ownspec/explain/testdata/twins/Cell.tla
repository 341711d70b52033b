---- MODULE Cell ----
VARIABLE c
Set == c = 0 /\ c' = 1
Clear == c = 1 /\ c' = 0
Next == Set \/ Clear
====
