---- MODULE Oven ----
VARIABLES door, cake
vars == <<door, cake>>
Init == door = "shut" /\ cake = "raw"
Peek == cake = "raw" /\ door' = (IF door = "shut" THEN "open" ELSE "shut") /\ UNCHANGED cake
Bake == door = "shut" /\ cake = "raw" /\ cake' = "done" /\ UNCHANGED door
Next == Peek \/ Bake \/ (cake = "done" /\ UNCHANGED vars)
Spec == Init /\ [][Next]_vars
Fairness == WF_vars(Peek) /\ WF_vars(Bake)
Bakes == Fairness => <>(cake = "done")
Negated == ~Fairness \/ <>(cake = "done")
Spelt == WF_vars(Peek) /\ ([]<>~ENABLED Bake \/ []<><<Bake>>_vars) => <>(cake = "done")
====
