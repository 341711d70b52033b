---- MODULE Finish ----
\* Each correct node finishes. A faulty one never does.
CONSTANTS Node, Faulty
VARIABLE done
Init == done = {}
Finish(n) == n \notin Faulty /\ done' = done \cup {n}
Next == \E n \in Node : Finish(n)
Spec == Init /\ [][Next]_done /\ \A n \in Node : WF_done(Finish(n))

\* True.
CorrectFinish == \A n \in Node : (n \notin Faulty) ~> (n \in done)
\* False if a node is faulty.
AllFinish == \A n \in Node : (n \in Node) ~> (n \in done)
\* It excludes each run in which a correct node stays out.
Promised == Init /\ [][Next]_done /\ \A n \in Node : <>(n \in Faulty) \/ <>(n \in done)
SomeFinish == <>(Node \ Faulty \subseteq done)
====
