---- MODULE M ----
(* Messages carry a number without a bound. *)
EXTENDS Naturals
CONSTANT Node
VARIABLES epoch, known, msgs
TypeOK == /\ epoch \in Nat /\ known \in [Node -> Nat]
          /\ msgs \subseteq [type : {"new"}, epoch : Nat] \cup [type : {"ask"}, from : Node]
Init == epoch = 0 /\ known = [n \in Node |-> 0] /\ msgs = {}
Ask(n) == msgs' = msgs \cup {[type |-> "ask", from |-> n]} /\ UNCHANGED <<epoch, known>>
Raise == /\ epoch' = epoch + 1
         /\ msgs' = msgs \cup {[type |-> "new", epoch |-> epoch + 1]} /\ UNCHANGED known
Learn(n, m) == m.type = "new" /\ known' = [known EXCEPT ![n] = m.epoch] /\ UNCHANGED <<epoch, msgs>>
Next == Raise \/ \E n \in Node : Ask(n) \/ \E m \in msgs : Learn(n, m)
NoneAhead == \A n \in Node : known[n] <= epoch
====
