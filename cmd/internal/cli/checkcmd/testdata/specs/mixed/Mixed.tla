---- MODULE Mixed ----
\* Each variable takes values that have no common type in ITF.
EXTENDS Naturals, Sequences, TLC
CONSTANT None
VARIABLES step, msgs, slot, table
Init == step = 0 /\ msgs = {} /\ slot = None /\ table = <<>>
Send == /\ step = 0 /\ msgs' = {[type |-> "ask", term |-> 1], [type |-> "ok"]}
        /\ slot' = <<1, "a", None>> /\ table' = (0 :> {None, 2})
Next == /\ step' = step + 1
        /\ \/ Send
           \/ step = 1 /\ slot' = {TRUE} /\ table' = [key |-> <<>>] /\ UNCHANGED msgs
Spec == Init /\ [][Next]_<<step, msgs, slot, table>>
Short == step < 2
====
