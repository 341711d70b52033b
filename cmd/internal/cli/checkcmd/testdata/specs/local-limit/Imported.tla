---- MODULE Imported ----
EXTENDS Naturals
LOCAL INSTANCE Limits
VARIABLE x
Init == x = 0
Next == x < Limit /\ x' = x + 1
Small == x < 2
Medium == x < 6
====
