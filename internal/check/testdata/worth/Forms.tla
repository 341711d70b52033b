---- MODULE Forms ----
\* Each guard has a form that an edit of the text could get wrong.
EXTENDS Naturals, Sequences, TLC
VARIABLES pc, x, on
vars == <<pc, x, on>>
Init == pc = "a" /\ x = 0 /\ on = FALSE
Set(v, to) == v = to /\ UNCHANGED <<pc, on>>
Short == on /\ \/ /\ x' = 1
                  /\ UNCHANGED <<pc, on>>
               \/ Set(x', 0)
Parens == (x + 1) = (9) /\ Set(x', 2)
Lines == /\ pc = "a"
         /\ \E n \in {x} : /\ n > 7 \* A comment with a parenthesis (
                              + Len(<<")">>)
                           /\ n < 99
         /\ Set(x', 3)
Typed == x = 9 /\ x' = x /\ on' = on /\ pc' = "b"
Grows == x > 9 /\ Set(x', x + 10)
Asserts == x = 9 /\ Assert(FALSE, "reached") /\ UNCHANGED vars
Fails == x = 9 /\ Set(x', Head(<<>>))
Idle == x < 9 /\ UNCHANGED vars
Next == Short \/ Parens \/ Lines \/ Typed \/ Grows \/ Asserts \/ Fails \/ Idle
Spec == Init /\ [][Next]_vars
TypeOK == pc = "a"
Typing == []TypeOK
Safe == x # 2 /\ (x < 9 => ENABLED Idle) /\ (x = 0 => (on => FALSE)) /\ (x = 5 => (on => FALSE))
Later == x = 1 => on
====
