---- MODULE Lift ----
EXTENDS Naturals, TLC
CONSTANT Top
VARIABLES floor, door
vars == <<floor, door>>
Init == floor = 0 /\ door = "shut"
Up == door = "shut" /\ floor < Top /\ floor' = floor + 1 /\ UNCHANGED door
Down == door = "shut" /\ floor > 0 /\ floor' = floor - 1 /\ UNCHANGED door
Open == door = "shut" /\ door' = "open" /\ UNCHANGED floor
Shut == door = "open" /\ door' = "shut" /\ UNCHANGED floor
Next == Up \/ Down \/ Open \/ Shut
Spec == Init /\ [][Next]_vars
Safe == floor <= Top
Low == floor < 2
OpenAtTop == floor = Top /\ door = "open"
MovesOpen == door = "open" /\ floor' # floor
Floor == floor
Undefined == 6 \div (2 - floor) = 9
Jump == floor = 1 /\ floor' = 1 \div (floor - 1) /\ UNCHANGED door
Faulty == Next \/ Jump
Rush == door = "shut" /\ floor > 5 /\ floor' = 0 /\ UNCHANGED door
Hasty == Next \/ Rush
Random == floor' = RandomElement(0..1) /\ UNCHANGED door
Closed == door = "shut" /\ Low
StaysShut == door' = "shut"
OpensAtTop == door' = "open" => floor = Top
====
