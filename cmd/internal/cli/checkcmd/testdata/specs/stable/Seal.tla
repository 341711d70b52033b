---- MODULE Seal ----
EXTENDS Naturals
VARIABLES sealed, tick
vars == <<sealed, tick>>
Init == sealed = FALSE /\ tick = 0
Close == ~sealed /\ tick = 0 /\ sealed' = TRUE /\ UNCHANGED tick
Reopen == sealed /\ tick = 1 /\ sealed' = FALSE /\ UNCHANGED tick
Tick == tick' = (tick + 1) % 3 /\ UNCHANGED sealed
Next == Close \/ Reopen \/ Tick
Spec == Init /\ [][Next]_vars /\ WF_vars(Tick)
StaysSealed == [](sealed => []sealed)
NeverOpens == [](sealed => ~<>~sealed)
====
