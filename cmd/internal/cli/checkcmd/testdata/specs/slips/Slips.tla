---- MODULE Slips ----
EXTENDS Naturals, TLC
VARIABLES floor, door
vars == <<floor, door>>
Init == floor = 0 /\ door = "shut"
Up == floor < 2 /\ floor' = floor + 1 /\ UNCHANGED door
Safe == floor < 3

Twice == /\ floor > 0
         /\ floor' = floor - 1
         /\ UNCHANGED vars
Unprimed == floor > 0 /\ floor = floor - 1 /\ UNCHANGED door
Lower == floor' = floor - 1
InHelper == floor > 0 /\ Lower /\ UNCHANGED vars
Cabin == INSTANCE Cabin WITH level <- floor
Wrong == \/ Up \/ Twice \/ Unprimed \/ InHelper \/ Cabin!Sink
         \/ floor > 0 /\ floor = floor - 1 /\ door' = "open"

\* None of these is taken, and none has a slip.
Conditional == floor > 5 /\ floor' = 0 /\ door' = door /\ (floor = 9 => UNCHANGED floor)
Part == floor > 5 /\ floor' = 0
Set(variable, value) == variable' = value
ByParameter == floor > 5 /\ Set(floor, 0) /\ UNCHANGED door
Guarded(action) == floor > 5 /\ action
Impossible == floor > 5 /\ Assert(FALSE, "too high")
Hook == floor' >= 0
KeepDoor == UNCHANGED door
Hooked == floor > 5 /\ floor' = 0 /\ Hook
Never == FALSE
Right == \/ Up \/ Conditional \/ ByParameter \/ Impossible \/ Twice \/ Hooked \/ Cabin!Drop
         \/ Part /\ UNCHANGED door
         \/ Guarded(Lower /\ UNCHANGED door)
====
