---- MODULE Pick ----
EXTENDS Naturals, Sequences
VARIABLE msgs
Init == msgs = <<>>
Send == \E n \in 1..2 : n > Len(msgs) + 1 /\ msgs' = Append(msgs, n)
Next == Send
====
