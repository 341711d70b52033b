---- MODULE Lock ----
\* A lock that gives no mutual exclusion.
EXTENDS Naturals, FiniteSets, TLC
CONSTANTS Procs, Most
VARIABLES state, busy
Init == state = [p \in Procs |-> "out"] /\ busy = FALSE
Enter(p) == state' = [state EXCEPT ![p] = "in"] /\ busy' = TRUE
Spec == Init /\ [][\E p \in Procs : Enter(p)]_<<state, busy>>
Renamings == Permutations(Procs)

TypeOK == busy \in BOOLEAN
Idle == ~busy                                               \* False.
Few == Cardinality({p \in Procs : state[p] = "in"}) <= Most \* False with two processes.
Enters == <>busy                                            \* False: there is no fairness.
Exists == []<>(busy \in BOOLEAN)
====
