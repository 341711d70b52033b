---- MODULE Laps ----
EXTENDS Naturals, TLC
CONSTANTS WrapAt, Lap
VARIABLES at, laps, clock
Init == at = 0 /\ laps = 0 /\ clock = 0
Go == at < 10500 /\ at' = at + 1 /\ UNCHANGED <<laps, clock>>
Tick == clock' = clock + 1 /\ UNCHANGED <<at, laps>>
Wrap == at = WrapAt /\ laps' = Lap /\ UNCHANGED <<at, laps, clock>> /\ Lap > 0
Next == Go \/ Wrap
TimedNext == Next \/ Tick
Untimed == <<at, laps>>
Shallow == TLCGet("level") < 8
First == laps = 0
====
