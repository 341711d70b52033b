---- MODULE M ----
EXTENDS Integers
CONSTANTS N, Ticket
VARIABLE waiting
Nodes == 1..N
Init == waiting = Nodes
First(n) == n \in waiting /\ \A m \in waiting : Ticket[n] <= Ticket[m]
Serve(n) == First(n) /\ waiting' = waiting \ {n}
Next == \E n \in Nodes : Serve(n)
Spec == Init /\ [][Next]_waiting /\ \A n \in Nodes : WF_waiting(Serve(n))
====
