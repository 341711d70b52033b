---- MODULE Takeover ----
(* A primary commits a value once one backup has stored it. A backup takes over with one vote.
   The bug is in TakeOver: it ignores the log in the vote, so a committed value can be lost. *)
EXTENDS Naturals
CONSTANTS Node, First
VARIABLES role, view, log, committed, msgs

Init == /\ role = [n \in Node |-> IF n = First THEN "primary" ELSE "backup"]
        /\ view = [n \in Node |-> 0]
        /\ log = [n \in Node |-> <<>>]
        /\ committed = <<>>
        /\ msgs = {}

Send(m) == msgs' = msgs \cup {m}

Write(n) ==
    /\ role[n] = "primary" /\ view[n] = 0
    /\ log' = [log EXCEPT ![n] = <<"x">>]
    /\ Send([type |-> "prepare", view |-> 0, log |-> <<"x">>])
    /\ UNCHANGED <<role, view, committed>>

Store(n) == \E m \in msgs :
    /\ m.type = "prepare" /\ m.view = view[n] /\ role[n] = "backup"
    /\ log' = [log EXCEPT ![n] = m.log]
    /\ Send([type |-> "stored", view |-> view[n]])
    /\ UNCHANGED <<role, view, committed>>

Commit(n) == \E m \in msgs :
    /\ m.type = "stored" /\ m.view = view[n] /\ role[n] = "primary"
    /\ committed' = log[n]
    /\ UNCHANGED <<role, view, log, msgs>>

Timeout(n) ==
    /\ role[n] = "backup" /\ view[n] = 0
    /\ role' = [role EXCEPT ![n] = "candidate"]
    /\ view' = [view EXCEPT ![n] = 1]
    /\ Send([type |-> "ask", view |-> 1, from |-> n])
    /\ UNCHANGED <<log, committed>>

Vote(n) == \E m \in msgs :
    /\ m.type = "ask" /\ m.view > view[n]
    /\ role' = [role EXCEPT ![n] = "backup"]
    /\ view' = [view EXCEPT ![n] = m.view]
    /\ Send([type |-> "vote", to |-> m.from, log |-> log[n]])
    /\ UNCHANGED <<log, committed>>

TakeOver(n) == \E m \in msgs :
    /\ m.type = "vote" /\ m.to = n /\ role[n] = "candidate"
    /\ role' = [role EXCEPT ![n] = "primary"]
    /\ UNCHANGED <<view, log, committed, msgs>>

Next == \E n \in Node :
    Write(n) \/ Store(n) \/ Commit(n) \/ Timeout(n) \/ Vote(n) \/ TakeOver(n)

Durable == \A n \in Node : role[n] = "primary" /\ committed # <<>> => log[n] = committed
====
