---- MODULE Labels ----
\* This has the form of a translation of PlusCal, with a set of workers and one boss.
VARIABLES pc, open, busy
Init == pc = [p \in {0, 1, 2} |-> IF p = 0 THEN "start" ELSE "work"] /\ open = FALSE
        /\ busy = [p \in {1, 2} |-> FALSE]
work(self) == /\ pc[self] = "work"
              /\ open
              /\ busy' = [busy EXCEPT ![self] = TRUE] /\ UNCHANGED <<pc, open>>
Worker(self) == work(self)
start == pc[0] = "start" /\ ~open /\ open' = TRUE /\ UNCHANGED <<pc, busy>>
Boss == start
Next == Boss \/ \E self \in {1, 2} : Worker(self)
====
