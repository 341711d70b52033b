---- MODULE Helper ----
(* Answer only chooses the argument of Send, but Ask calls Send too. *)
VARIABLES msgs, asked

Init == msgs = {} /\ asked = FALSE

Send(m) == msgs' = msgs \cup {m}
Ask == ~asked /\ asked' = TRUE /\ Send("ask")
Answer == \E m \in msgs : m = "ask" /\ Send("answer") /\ UNCHANGED asked

Next == Ask \/ Answer
====
