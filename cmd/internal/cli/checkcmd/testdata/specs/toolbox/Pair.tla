---- MODULE Pair ----
(* This has the form of a translation of PlusCal. Only the first worker is fair. *)
VARIABLE pc
Init == pc = [self \in {1, 2} |-> "work"]
work(self) == pc[self] = "work" /\ pc' = [pc EXCEPT ![self] = "Done"]
Worker(self) == work(self)
Terminating == (\A self \in {1, 2} : pc[self] = "Done") /\ UNCHANGED pc
Next == (\E self \in {1, 2} : Worker(self)) \/ Terminating
Spec == Init /\ [][Next]_pc /\ WF_pc(Worker(1))
Termination == <>(\A self \in {1, 2} : pc[self] = "Done")
====
