---- MODULE M ----
(* An election that counts its votes, and has no set of quorums. *)
EXTENDS Naturals, FiniteSets
CONSTANT Member
VARIABLES voted, votes, leaders
TypeOK == voted \subseteq Member /\ votes \in [Member -> SUBSET Member] /\ leaders \subseteq Member
Init == voted = {} /\ votes = [c \in Member |-> {}] /\ leaders = {}
Vote(v, c) == /\ v \notin voted
              /\ voted' = voted \cup {v} /\ votes' = [votes EXCEPT ![c] = @ \cup {v}]
              /\ UNCHANGED leaders
Win(c) == /\ Cardinality(votes[c]) * 2 > Cardinality(Member)
          /\ leaders' = leaders \cup {c} /\ UNCHANGED <<voted, votes>>
Next == \E c \in Member : Win(c) \/ \E v \in Member : Vote(v, c)
OneLeader == \A a, b \in leaders : a = b
====
