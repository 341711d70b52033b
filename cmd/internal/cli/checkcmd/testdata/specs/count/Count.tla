---- MODULE Count ----
\* The view leaves out the counter "tries", although an invariant reads it.
EXTENDS Naturals, TLC
VARIABLES phase, tries
Init == phase = "idle" /\ tries = 0
Try == phase = "idle" /\ phase' = "busy" /\ tries' = tries + 1
Fail == phase = "busy" /\ phase' = "idle" /\ UNCHANGED tries
Next == Try \/ Fail
AtMostThree == tries <= 3
Typed == phase \in {"idle", "busy"}
Phase == phase
LOCAL Quiet == phase \in {"idle", "busy"}
Checked == Next /\ Assert(tries < 5, "too many")
Doubling == phase' = phase /\ tries' = 2 * tries + 1
====
