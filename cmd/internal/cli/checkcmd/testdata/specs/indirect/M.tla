---- MODULE M ----
\* Next reaches its actions indirectly, and each of them is taken.
EXTENDS Naturals
VARIABLES x, limits
P == INSTANCE Part WITH v <- x
RECURSIVE Countdown(_)
Countdown(n) == IF n = 0 THEN x' = 5 ELSE Countdown(n - 1)
Each(A(_)) == \E m \in limits : A(m)
Passed(m) == x = 5 /\ x' = m + 4
InLambda(m) == x = 6 /\ x' = m + 5
Replaced(m) == x = 99 /\ x' = m
Replacement(m) == x = 7 /\ x' = 8
Local(m) == LET Inner == x = 8 /\ x' = m IN Inner
ByCase(m) == CASE x = 1 -> x' = 0 [] OTHER -> FALSE
Member(m) == x = 2 /\ x' \in {m}
Init == x = 0 /\ limits = {2}
Next == /\ \/ \E m \in limits : \/ P!Up(m) \/ Countdown(m) \/ Replaced(m)
                                \/ Local(m) \/ ByCase(m) \/ Member(m)
           \/ Each(Passed)
           \/ Each(LAMBDA m : InLambda(m))
        /\ UNCHANGED limits
Small == x < 9
====
