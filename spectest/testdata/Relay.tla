---- MODULE Relay ----
\* A client numbers its writes, and sends them on a queue to each of two stores. A store applies only
\* the next number, and acknowledges it into a bag. The network may lose the head of a queue.
EXTENDS Naturals, Sequences, Bags
CONSTANT MaxWrites
VARIABLES issued, applied, links, acks, lost
Store == 1..2
Init == /\ issued = 0 /\ applied = [s \in Store |-> {}] /\ lost = 0
        /\ links = [s \in Store |-> <<>>] /\ acks = EmptyBag
Write == /\ issued < MaxWrites
         /\ issued' = issued + 1
         /\ links' = [s \in Store |-> Append(links[s], [kind |-> "put", op_number |-> issued'])]
         /\ UNCHANGED <<applied, acks, lost>>
IsNext(s, m) == applied[s] = 1..(m.op_number - 1)
Apply(s, m) == /\ IsNext(s, m)
               /\ applied' = [applied EXCEPT ![s] = @ \cup {m.op_number}]
               /\ acks' = acks (+) SetToBag({[kind |-> "ack"]})
Drop(s, m) == ~IsNext(s, m) /\ UNCHANGED <<applied, acks>>
Receive(s, m) == /\ Apply(s, m) \/ Drop(s, m)
                 /\ links' = [links EXCEPT ![s] = Tail(@)]
                 /\ UNCHANGED <<issued, lost>>
Lose(s) == links[s] # <<>> /\ links' = [links EXCEPT ![s] = Tail(@)]
           /\ lost' = lost + 1 /\ UNCHANGED <<issued, applied, acks>>
Reset == issued > 9 /\ issued' = 0 /\ UNCHANGED <<applied, links, acks, lost>>
Deliver(s) == links[s] # <<>> /\ Receive(s, Head(links[s]))
Next == Write \/ Reset \/ \E s \in Store : Lose(s) \/ Deliver(s)
====
