---- MODULE History ----
\* The view leaves out the history of a token.
EXTENDS Naturals, Sequences
VARIABLES token, history
Init == token = 0 /\ history = <<>>
Pass == token' = (token + 1) % 3
Next == Pass /\ history' = Append(history, token)
Nests == Pass /\ history' = <<<<<<<<<<<<<<<<history>>>>>>>>>>>>>>>>
Token == token
Short(S) == UNION {[1..n -> S] : n \in 0..2}
InRange == token \in 0..2
Typed == history \in Seq(0..2)
Brief == Len(history) < 4
====
