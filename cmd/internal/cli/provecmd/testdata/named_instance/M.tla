---- MODULE M ----
N == INSTANCE Naturals
VARIABLE x
Init == x = 0
Next == x' = IF N!<=(x, 1) THEN N!+(x, 1) ELSE 0
Claim == x # 2
====
