---- MODULE Inline ----
EXTENDS Naturals
CONSTANT From
VARIABLES floor, door
Init == floor = 0 /\ door = "shut"
Next == \/ floor < 2 /\ floor' = floor + 1 /\ UNCHANGED door
        \/ \E n \in {1, 2} : floor >= From /\ floor' = floor - n /\ UNCHANGED <<floor, door>>
        \/ floor >= 0 /\ door = "shut" /\ floor' = floor /\ door' = "open" /\ floor = 9
Safe == floor < 3
====
