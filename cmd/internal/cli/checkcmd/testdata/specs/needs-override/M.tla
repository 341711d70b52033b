---- MODULE M ----
EXTENDS Lib
VARIABLE x
Spec == x = 0 /\ [][x' = Native(x)]_x
Zero == x = 0
====
