---- MODULE Nets ----
\* Nodes that talk through a set, a bag and a queue each.
EXTENDS Naturals, Sequences, FiniteSets, TLC
CONSTANT Node
VARIABLES count, votes, bag, inbox, past
Init == /\ count = [n \in Node |-> 0] /\ votes = {} /\ bag = <<>>
        /\ inbox = [n \in Node |-> <<>>] /\ past = 0
Tick(n) == count' = [count EXCEPT ![n] = @ + 1]
Vote(n) == votes' = votes \cup {[by |-> n]} /\ UNCHANGED <<count, bag, inbox>>
Win(n) == Cardinality(votes) >= 2 /\ count[n] = 0 /\ Tick(n) /\ UNCHANGED <<votes, bag, inbox>>
Post(n) == /\ bag' = IF bag = <<>> THEN [to |-> "c"] :> 1 ELSE [m \in DOMAIN bag |-> bag[m] + 1]
           /\ UNCHANGED <<count, votes, inbox>>
Drop == \E m \in DOMAIN bag :
    /\ bag[m] > 0 /\ count[m.to] = 0
    /\ bag' = [bag EXCEPT ![m] = @ - 1] /\ UNCHANGED <<count, votes, inbox>>
Push(n, to) == inbox' = [inbox EXCEPT ![to] = Append(@, [by |-> n])] /\ UNCHANGED <<count, votes, bag>>
Pop(n) == inbox[n] # <<>> /\ inbox' = [inbox EXCEPT ![n] = Tail(@)] /\ UNCHANGED <<count, votes, bag>>
Next == /\ \/ \E n \in Node : Vote(n) \/ Win(n) \/ Post(n) \/ Pop(n) \/ \E to \in Node : Push(n, to)
           \/ Drop
        /\ past' = IF count["a"] = 0 THEN Cardinality(votes) ELSE past
Spec == Init /\ [][Next]_<<count, votes, bag, inbox, past>>
Low(n) == count[n] < 1
Calm == past >= 0 /\ \A n \in Node : Low(n)
Steady == [][\A n \in Node : count'[n] = count[n]]_count
====
