---- MODULE Cabin ----
EXTENDS Naturals
VARIABLES level, door
Sink == level > 0 /\ level = level - 1 /\ UNCHANGED door
Drop == level > 5 /\ level' = 0 /\ UNCHANGED door
====
