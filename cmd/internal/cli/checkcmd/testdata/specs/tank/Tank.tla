---- MODULE Tank ----
EXTENDS Naturals
CONSTANT Top
VARIABLE level
Init == level = 0
Fill == level < 3 /\ level' = level + 1
Spec == Init /\ [][Fill]_level
Safe == level <= Top
Undefined == 1 \div level = 1
====
