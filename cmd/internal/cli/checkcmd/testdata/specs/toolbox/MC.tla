---- MODULE MC ----
EXTENDS Pair
prop_1293897152974431000 ==
Termination
----
====
