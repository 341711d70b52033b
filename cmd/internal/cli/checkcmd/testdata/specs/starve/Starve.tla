---- MODULE Starve ----
EXTENDS Naturals
CONSTANT Client
VARIABLES pc, owner
vars == <<pc, owner>>
Init == pc = [c \in Client |-> "idle"] /\ owner = "none"
Ask(c) == pc[c] = "idle" /\ pc' = [pc EXCEPT ![c] = "waits"] /\ UNCHANGED owner
Enter(c) == pc[c] = "waits" /\ owner = "none" /\ pc' = [pc EXCEPT ![c] = "in"] /\ owner' = c
Leave(c) == pc[c] = "in" /\ pc' = [pc EXCEPT ![c] = "idle"] /\ owner' = "none"
Next == \E c \in Client : Ask(c) \/ Enter(c) \/ Leave(c)
Spec == Init /\ [][Next]_vars /\ \A c \in Client : WF_vars(Enter(c)) /\ WF_vars(Leave(c))
Released == []<>(owner = "none")
Served == \A c \in Client : pc[c] = "waits" ~> pc[c] = "in"
Live == Released /\ Served
====
