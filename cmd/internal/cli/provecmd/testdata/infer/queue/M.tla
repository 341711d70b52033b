---- MODULE M ----
(* Head(queue) has a value only because of an invariant that the property does not need. *)
EXTENDS Naturals, Sequences
CONSTANT Job
VARIABLES queue, busy, done
TypeOK == queue \in Seq(Job) /\ busy \in BOOLEAN /\ done \subseteq Job
Init == queue = <<>> /\ busy = FALSE /\ done = {}
Add(j) == Len(queue) < 3 /\ queue' = Append(queue, j) /\ UNCHANGED <<busy, done>>
Start == queue # <<>> /\ busy' = TRUE /\ UNCHANGED <<queue, done>>
Finish == busy /\ busy' = FALSE /\ done' = done \cup {Head(queue)} /\ queue' = Tail(queue)
Next == Start \/ Finish \/ \E j \in Job : Add(j)
Short == Len(queue) <= 3
====
