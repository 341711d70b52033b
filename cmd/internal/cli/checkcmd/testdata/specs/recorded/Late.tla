---- MODULE Late ----
EXTENDS Naturals, TLC
CONSTANTS Last, To, ReadsNext
VARIABLES at, step
Init == at = 0 /\ step = 1
Go == at < 2 /\ at' = at + 1 /\ UNCHANGED step
Reset == at' = To /\ UNCHANGED <<at, step>> /\ at = Last /\ (ReadsNext => step' > 0)
Next == Go \/ Reset
ASSUME TLCSet(1, 0)
Track == TLCSet(1, IF at > TLCGet(1) THEN at ELSE TLCGet(1))
Safe == at < 3
====
