---- MODULE Meter ----
(* The spec of a log in which Toggle does not occur. *)
EXTENDS Naturals, Sequences
CONSTANT TestsEventFirst
VARIABLES total, mode, at
Log == << [event |-> "add", total |-> 1], [event |-> "add", total |-> 2] >>
Add == total' = total + 1 /\ UNCHANGED mode
Toggle == mode' = ~mode /\ UNCHANGED total
Is(event) == /\ at <= Len(Log)
             /\ TestsEventFirst => Log[at].event = event
             /\ total' = Log[at].total
             /\ Log[at].event = event
             /\ at' = at + 1
SawAdd == Add /\ Is("add")
SawToggle == Toggle /\ Is("toggle")
Init == total = 0 /\ mode = FALSE /\ at = 1
Next == SawAdd \/ SawToggle
Inv == total <= 2
====
