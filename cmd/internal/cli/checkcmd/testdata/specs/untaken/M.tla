---- MODULE M ----
\* The actions whose names begin with Dead are never taken, and all others are.
EXTENDS Naturals
VARIABLES msgs, x, old
vars == <<msgs, x, old>>
Set(v) == x' = v
Keep == UNCHANGED msgs
Do(A) == A /\ Keep
Init == msgs = {} /\ x = 0 /\ old = 0
Send == msgs' = msgs \cup {"a"} /\ UNCHANGED x
OnA(m) == m = "a" /\ Set(1) /\ Keep
Wrapped(m) == m = "a" /\ Do(x' = 5)
OnlyCalls(m) == Set(6) /\ Keep
DeadGuard(m) == m = "b" /\ Set(2) /\ Keep
DeadLate(m) == x' = 3 /\ Keep /\ m = "c"
Arms(m) == IF m = "d"
           THEN x' = 4 /\ msgs' = {}
           ELSE UNCHANGED <<x, msgs>>
Receive == \E m \in msgs : OnA(m) \/ DeadGuard(m) \/ Wrapped(m) \/ DeadLate(m) \/ Arms(m) \/ OnlyCalls(m)
DeadPlain(n) == x = 7 /\ x' = n /\ UNCHANGED <<msgs, old>>
DeadEmpty(n) == x' = n /\ UNCHANGED <<msgs, old>>
Idle == x = 0 /\ UNCHANGED vars
Next == \/ (Send \/ Receive) /\ old' = x
        \/ \E n \in 1..2 : DeadPlain(n)
        \/ \E n \in {} : DeadEmpty(n)
        \/ x = 9 /\ UNCHANGED vars
        \/ Idle
Spec == Init /\ [][Next]_vars /\ WF_vars(Next)
Small == x < 9
Zero == x = 0
Mixed == Zero /\ []Small
====
