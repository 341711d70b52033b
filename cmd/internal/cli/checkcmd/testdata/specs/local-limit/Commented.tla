---- MODULE Commented ----
EXTENDS Naturals
VARIABLE x
LOCAL \* only for this module
  Limit == 3
Init == x = 0
Next == x < Limit /\ x' = x + 1
Small == x < 2
Medium == x < 6
====
