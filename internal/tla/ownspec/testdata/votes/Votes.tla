---- MODULE Votes ----
(* Voters differ only if a constant, a literal or a CHOOSE tells them apart. *)
EXTENDS Naturals
CONSTANTS Voter, Chair
VARIABLES voted, picked
Init == voted = {} /\ picked = 0
Vote(v) == v \notin voted /\ voted' = voted \cup {v} /\ UNCHANGED picked
Pick(n) == picked' = n /\ UNCHANGED voted
Use(n) == picked = n /\ UNCHANGED <<voted, picked>>
All == voted = Voter /\ UNCHANGED <<voted, picked>>
Chaired == Chair \in voted /\ UNCHANGED <<voted, picked>>
Named == "v9" \in voted /\ UNCHANGED <<voted, picked>>
Next == All \/ Chaired \/ Named \/ (\E v \in Voter : Vote(v)) \/ \E n \in 1..3 : Pick(n) \/ Use(n)
Other(taken) == CHOOSE v \in Voter : v \notin taken
Chosen == Other({Other({}), Other({Other({})})}) \in voted
Read == picked
Bounded == Read < 3
====
