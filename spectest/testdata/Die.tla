---- MODULE Die ----
EXTENDS Naturals
VARIABLES face, shown
Init == face = 0 /\ shown = 0
Roll == face = 0 /\ face' \in 1..4 /\ UNCHANGED shown
Show == face > 0 /\ shown = 0 /\ shown' = face /\ UNCHANGED face
Next == Roll \/ Show
====
