---- MODULE Log ----
EXTENDS Naturals, Sequences
VARIABLE log
RECURSIVE IsSorted(_)
IsSorted(s) == Len(s) < 2 \/ (s[1] <= s[2] /\ IsSorted(Tail(s)))
Init == log = <<>>
Next == \E t \in 1..3 : /\ Len(log) < 3 /\ (log # <<>> => log[Len(log)] <= t) /\ log' = Append(log, t)
Spec == Init /\ [][Next]_log
Sorted == IsSorted(log)
Small == LET n == Len(log) IN n <= 3
Nested == LET total == LET sum[i \in 0..Len(log)] == IF i = 0 THEN 0 ELSE log[i] + sum[i-1] IN sum[Len(log)] IN total <= 9
====
