---- MODULE M ----
(* One cfg for each keyword and operator that decides whether a pass counts. *)
EXTENDS Naturals, Sequences, TLC
VARIABLE x
ASSUME TLCSet(1, 4) /\ TLCSet(2, 0)
Init == x = 0
Next == x' = (x + 1) % 4
Spec == Init /\ [][Next]_x /\ WF_x(Next)
Small == x < 4
Returns == []<>(x = 0)
Parity == x % 2
Shallow == TLCGet("level") < 3
Patient == TLCGet("duration") < 600
Counted == TLCSet(2, TLCGet(2) + 1) /\ TLCGet(2) < 100
Draw == x' = RandomElement(0..3)
Stored == x' = (x + 1) % TLCGet(1)
Pairs == [[p \in (1..2) \X (1..2) |-> 0] EXCEPT ![<<1, 1>>] = x][<<1, 1>>] < 4
Plain == [[i \in 1..2 |-> 0] EXCEPT ![2] = x][2] < 4 /\ Len(<<x>>) = 1
====
