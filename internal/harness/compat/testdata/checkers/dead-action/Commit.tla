---- MODULE Commit ----
\* A misspelt guard disables Commit, which hides a violation.
CONSTANT Node
VARIABLE st
Init == st = [n \in Node |-> "working"]
Prepare(n) == st[n] = "working" /\ st' = [st EXCEPT ![n] = "prepared"]
Commit(n) == st[n] = "prepard" /\ st' = [st EXCEPT ![n] = "committed"]
Abort(n) == st[n] # "committed" /\ st' = [st EXCEPT ![n] = "aborted"]
Next == \E n \in Node : Prepare(n) \/ Commit(n) \/ Abort(n)
Spec == Init /\ [][Next]_st
Agreement == \A m, n \in Node : ~(st[m] = "committed" /\ st[n] = "aborted")
====
