---- MODULE Part ----
EXTENDS Naturals
VARIABLE v
Up(m) == v < m /\ v' = v + 1
====
