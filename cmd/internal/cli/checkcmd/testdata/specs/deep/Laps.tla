---- MODULE Laps ----
EXTENDS Naturals
CONSTANT WrapAt
VARIABLES at, laps
Init == at = 0 /\ laps = 0
Go == at < 10500 /\ at' = at + 1 /\ UNCHANGED laps
Wrap == at = WrapAt /\ laps' = laps + 1 /\ UNCHANGED <<at, laps>>
Next == Go \/ Wrap
First == laps = 0
====
