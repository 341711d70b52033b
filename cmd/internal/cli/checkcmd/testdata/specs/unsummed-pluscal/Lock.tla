---- MODULE Lock ----
(* --algorithm Lock {
  variable locked = FALSE;
  process (p \in {1, 2}) {
    take: await ~locked;
    set: locked := TRUE;  \* Split from take after the last translation: now racy.
    inside: locked := FALSE;
  }
} *)
\* BEGIN TRANSLATION
VARIABLES locked, pc

vars == << locked, pc >>

ProcSet == ({1, 2})

Init == (* Global variables *)
        /\ locked = FALSE
        /\ pc = [self \in ProcSet |-> "take"]

take(self) == /\ pc[self] = "take"
              /\ ~locked
              /\ locked' = TRUE
              /\ pc' = [pc EXCEPT ![self] = "inside"]

inside(self) == /\ pc[self] = "inside"
                /\ locked' = FALSE
                /\ pc' = [pc EXCEPT ![self] = "Done"]

p(self) == take(self) \/ inside(self)

(* Allow infinite stuttering to prevent deadlock on termination. *)
Terminating == /\ \A self \in ProcSet: pc[self] = "Done"
               /\ UNCHANGED vars

Next == (\E self \in {1, 2}: p(self))
           \/ Terminating

Spec == Init /\ [][Next]_vars

Termination == <>(\A self \in ProcSet: pc[self] = "Done")

\* END TRANSLATION 
Exclusive == ~(pc[1] = "inside" /\ pc[2] = "inside")
====
