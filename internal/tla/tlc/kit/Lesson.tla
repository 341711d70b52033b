---- MODULE Lesson ----
\* Lesson.java checks this module once, so that Java lists the classes that a check needs.
EXTENDS Integers, Sequences, FiniteSets, TLC
CONSTANT Node
VARIABLES at, log
vars == <<at, log>>
Init == at \in [Node -> {"idle"}] /\ log = <<>>
Ask(n) ==
  /\ Len(log) < 2
  /\ at' = [at EXCEPT ![n] = IF @ = "idle" THEN "busy" ELSE "idle"]
  /\ LET entry == [from |-> n, size |-> Cardinality({m \in Node : at[m] = "busy"})]
     IN log' = Append(log, entry)
Drop == log # <<>> /\ log' = Tail(log) /\ UNCHANGED at
Next == Drop \/ \E n \in Node : Ask(n)
Spec == Init /\ [][Next]_vars /\ WF_vars(Drop)
Typed ==
  /\ log \in Seq([from : Node, size : 0..2])
  /\ {at[n] : n \in Node} \in SUBSET ({"idle"} \cup {"busy"})
  /\ \A n \in Node : <<n, 1>> \in Node \X Nat
Ends == \A n \in Node : at[n] = "busy" ~> at[n] = "idle"
====
