---- MODULE Store ----
(* Two writers and an auditor use three disks. Every step updates the history. *)
EXTENDS Integers, Sequences
VARIABLES disk, worn, writer, auditor, history, log, net
Disk == {"d1", "d2", "d3"}
Writer == {"w1", "w2"}
Init == /\ disk = [d \in Disk |-> 0] /\ worn = disk /\ writer = [w \in Writer |-> 0]
        /\ auditor = [rounds |-> 0] /\ history = [last |-> 0] /\ log = <<>> /\ net = {}
Send(w) == /\ writer' = [writer EXCEPT ![w] = Len(log) + 1] /\ log' = Append(log, [by |-> w])
           /\ UNCHANGED <<disk, worn, auditor, net>>
Confirm(w) == /\ writer[w] > 0 /\ log[writer[w]].by = w /\ net' = net \cup {[by |-> w, n |-> -1]}
              /\ UNCHANGED <<disk, worn, writer, auditor, log>>
Keep(d) == \E m \in net : /\ disk' = [disk EXCEPT ![d] = m.n]
                          /\ UNCHANGED <<worn, writer, auditor, log, net>>
Audit == auditor' = [rounds |-> 1] /\ UNCHANGED <<disk, worn, writer, log, net>>
Wear(d) == worn' = [worn EXCEPT ![d] = 1] /\ UNCHANGED <<disk, writer, auditor, log, net>>
Fail(d) == worn' = [worn EXCEPT ![d] = 2] /\ UNCHANGED <<disk, writer, auditor, log, net>>
Age(d) == IF worn[d] = 0 THEN Wear(d) ELSE Fail(d)
Drop(d) == Wear(d) \/ Fail(d)
Next == /\ \/ \E w \in Writer : Send(w) \/ Confirm(w)
           \/ \E d \in Disk : Keep(d) \/ Age(d) \/ Drop(d)
           \/ Audit
        /\ history' \in [last : 0..1]
NetOK == net \subseteq [by : Writer, n : Nat]
DiskOK == disk \in [Disk -> Nat]
LogOK == log \in Seq([by : {"w1"}])
Below(d) == \E e \in Disk : disk[e] < disk[d]
Level == \A e \in {"d3"} : ~Below(e)
Either == \/ /\ net = {}
             /\ log = <<>>
          \/ disk["d1"] = 0
RECURSIVE Deep(_, _)
Deep(n, sum) == IF n = 0 THEN sum = 0 ELSE Deep(n - 1, IF sum < 0 THEN sum ELSE sum)
Shallow == Deep(60, disk["d1"])
Same(v) == v' = v
Still == [][Same(worn)]_worn
====
