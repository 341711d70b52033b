---- MODULE Twins ----
(* Each kind of run has two different actions of one name. *)
EXTENDS Naturals
VARIABLES kind, x, y
Left == INSTANCE Cell WITH c <- x
Right == INSTANCE Cell WITH c <- y
Flip(v, w) == kind = "variable" /\ v' = 1 - v /\ w' = w /\ kind' = kind
Step(n) == LET Up == kind = "let" /\ x + y = 0 /\ x' = n /\ y' = 1 - n /\ kind' = kind
               Down == kind = "let" /\ x + y = 1 /\ x' = 0 /\ y' = 0 /\ kind' = kind
           IN  Up \/ Down
Raise == y' = 1 /\ UNCHANGED <<kind, x>>
Lower == x' = 0 /\ UNCHANGED <<kind, y>>
Count == kind = "caller" /\ x' = (x + 1) % 3 /\ UNCHANGED <<kind, y>>
Timeout(n) == kind = "caller" /\ x = n /\ (Raise \/ Lower)
Next == \/ kind = "instance" /\ Left!Next /\ UNCHANGED <<kind, y>>
        \/ kind = "instance" /\ Right!Next /\ UNCHANGED <<kind, x>>
        \/ Flip(x, y) \/ Flip(y, x)
        \/ Step(0) \/ Step(1)
        \/ Count \/ Timeout(1) \/ Timeout(2)
Init == kind \in {"instance", "variable", "let", "caller"} /\ x = 0 /\ y = 0
Spec == Init /\ [][Next]_<<kind, x, y>>
Moves == <>(y = 1)
Ends == <>(~ENABLED Count)
====
