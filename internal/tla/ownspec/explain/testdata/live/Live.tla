---- MODULE Live ----
(* Two clients want a lock. Each property has another form. *)
EXTENDS Naturals
VARIABLES at, owner, tick
vars == <<at, owner, tick>>
Client == {"a", "b"}
Init == at = [c \in Client |-> "idle"] /\ owner = "none" /\ tick = 0
Go(c, from, to) == at[c] = from /\ at' = [at EXCEPT ![c] = to]
Ask(c) == Go(c, "idle", "waits") /\ UNCHANGED <<owner, tick>>
Enter(c) == owner = "none" /\ Go(c, "waits", "in") /\ owner' = c /\ UNCHANGED tick
Leave(c) == Go(c, "in", "idle") /\ owner' = "none" /\ UNCHANGED tick
Flip == tick < 2 /\ tick' = 1 - tick /\ UNCHANGED <<at, owner>>
Retry == tick = 0 /\ tick' = 1 /\ UNCHANGED <<at, owner>>
Look(c) == at[c] = "waits" /\ UNCHANGED vars
Next == \/ \E c \in Client : Ask(c) \/ Enter(c) \/ Leave(c) \/ Look(c)
        \/ Flip \/ Retry
        \/ \E n \in {2} : tick = 1 /\ tick' = n /\ UNCHANGED <<at, owner>>
Fair(c) == WF_vars(Enter(c)) /\ SF_tick(Leave(c))
Spec == /\ Init /\ [][Next]_vars /\ \A client \in Client : Fair(client)
        /\ WF_vars(Ask("b") \/ Flip)
Hopeful == Spec /\ []<>(tick < 3)
Done(c) == at[c] = "in"
Served == \A c \in Client : at[c] = "waits" ~> Done(c)
All == []<>(tick < 3) /\ Served
Boxed == [](\A c \in Client : at[c] = "waits" => <>Done(c))
Rests == []<>(\A c \in Client : at[c] # "waits")
Settles == <>[](owner = "none")
Named == <>(at["b"] = "in")
Either == <>[](owner = "none") \/ <>[](owner # "none")
Later == [](at["a"] = "waits" => ([]<>(tick < 3) /\ <>Done("a")))
Strong == SF_vars(Enter("a"))
====
