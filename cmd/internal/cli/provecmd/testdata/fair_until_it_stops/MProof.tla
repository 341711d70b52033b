---- MODULE MProof ----
(* Step is fair and also stops. Only TLC can show that some behaviour does both. *)
EXTENDS Naturals
VARIABLE x
Init == x = 0
Step == x < 3 /\ x' = x + 1
Next == Step
Spec == Init /\ [][Next]_x /\ WF_x(Step) /\ <>[][~Step]_x
Shapes == x \in 0..3
Inductive == Shapes
Safety == Shapes
Ends == Spec => (x = 2 ~> x = 3)
Liveness == Ends
EndsRank == 0
EndsDueStep == TRUE
====
