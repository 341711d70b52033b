---- MODULE MProof ----
EXTENDS M
Scope == N \in Nat \ {0} /\ Ticket \in [Nodes -> Nat]
Shapes == waiting \subseteq Nodes
Inductive == Shapes
Safety == Shapes
Least == CHOOSE n \in waiting : \A m \in waiting : Ticket[n] <= Ticket[m]
SomeLeast == waiting # {} => Least \in waiting /\ \A m \in waiting : Ticket[Least] <= Ticket[m]
Lemmas == SomeLeast
Ends == Spec => <>(waiting = {})
Liveness == Ends
EndsRank == waiting
EndsDueServe(n) == First(n)
====
