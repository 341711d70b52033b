---- MODULE Election ----
(* Leader election by terms. A node votes at most once in a term, and a majority elects.      *)
(* Messages stay in msgs, so each may arrive late, several times or never.                    *)
EXTENDS Naturals, FiniteSets
CONSTANTS Node, MaxTerm
VARIABLES term, role, votedFor, votes, msgs
vars == <<term, role, votedFor, votes, msgs>>

Init ==
    /\ term = [n \in Node |-> 0]
    /\ role = [n \in Node |-> "follower"]
    /\ votedFor = [n \in Node |-> ""]
    /\ votes = [n \in Node |-> {}]
    /\ msgs = {}

\* Node n stands for election in a new term.
Timeout(n) ==
    /\ term[n] < MaxTerm
    /\ role[n] # "leader"
    /\ term' = [term EXCEPT ![n] = @ + 1]
    /\ role' = [role EXCEPT ![n] = "candidate"]
    /\ votedFor' = [votedFor EXCEPT ![n] = n]
    /\ votes' = [votes EXCEPT ![n] = {n}]
    /\ msgs' = msgs \cup {[type |-> "ask", src |-> n, term |-> term[n] + 1]}

\* Node n votes for the sender of m.
Grant(n, m) ==
    /\ m.type = "ask" /\ m.src # n
    /\ m.term > term[n] \/ (m.term = term[n] /\ votedFor[n] = m.src)
    /\ term' = [term EXCEPT ![n] = m.term]
    /\ role' = [role EXCEPT ![n] = "follower"]
    /\ votedFor' = [votedFor EXCEPT ![n] = m.src]
    /\ votes' = [votes EXCEPT ![n] = {}]
    /\ msgs' = msgs \cup {[type |-> "vote", src |-> n, dst |-> m.src, term |-> m.term]}

\* Candidate n counts the vote m.
Count(n, m) ==
    /\ m.type = "vote" /\ m.dst = n
    /\ role[n] = "candidate"
    /\ m.term = term[n]
    /\ votes' = [votes EXCEPT ![n] = @ \cup {m.src}]
    /\ role' = IF 2 * Cardinality(votes'[n]) > Cardinality(Node)
               THEN [role EXCEPT ![n] = "leader"] ELSE role
    /\ UNCHANGED <<term, votedFor, msgs>>

Next == \E n \in Node : Timeout(n) \/ \E m \in msgs : Grant(n, m) \/ Count(n, m)
Spec == Init /\ [][Next]_vars

OneLeader ==
    \A a, b \in Node : role[a] = "leader" /\ role[b] = "leader" /\ term[a] = term[b] => a = b
====
