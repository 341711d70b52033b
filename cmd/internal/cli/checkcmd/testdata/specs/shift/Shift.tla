---- MODULE Shift ----
\* A window of three slots gets a value in its second slot, and then moves on by one slot.
EXTENDS Naturals, Sequences, TLC
VARIABLE first
Init == first = 7
Next == first' = Tail([[i \in 1..3 |-> 0] EXCEPT ![2] = first])[1]
Kept == first = 7
Drop == first' = first - 1
Asserted == first' = first /\ Assert(Tail([[i \in 1..3 |-> 0] EXCEPT ![2] = first])[1] = 7, "lost")
Shifts == Tail([[i \in 1..3 |-> 0] EXCEPT ![2] = first])[1] = first
====
