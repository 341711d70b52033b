---- MODULE Told ----
(* Each action is conjoined with one that keeps a history. *)
EXTENDS Naturals
VARIABLES up, log, steps, seen
Init == up = [n \in 1..2 |-> TRUE] /\ log = [n \in 1..2 |-> 0] /\ steps = 0 /\ seen = {}
History == steps' = steps + 1 /\ seen' = seen \cup {log}
Write(n) == up[n] /\ log' = [log EXCEPT ![n] = 1] /\ UNCHANGED up
Crash(n) == up[n] /\ up' = [up EXCEPT ![n] = FALSE] /\ UNCHANGED log
Next == \/ \E n \in 1..2 : Write(n) /\ History
        \/ \E n \in 1..2 : Crash(n) /\ History
Inv == log[1] = 1 => up[1]
====
