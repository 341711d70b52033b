--------------------------- MODULE TwoPhaseProof ---------------------------
EXTENDS TwoPhase, Integers

Scope == Participants \in SUBSET Int
Outcomes == {"committed", "aborted"}
TypeOK == /\ state \in [Participants -> {"working", "prepared"} \cup Outcomes]
          /\ decision \in {"none"} \cup Outcomes /\ ready \subseteq Participants
          /\ sent \subseteq [type : {"Yes"}, from : Participants] \cup [type : Outcomes]
Shapes == TypeOK

Voted(p) == [type |-> "Yes", from |-> p] \in sent
Announced == \A o \in Outcomes : [type |-> o] \in sent => decision = o
ReadyVoted == \A p \in ready : Voted(p)
AllReady == decision = "committed" => ready = Participants
VotersWait == \A p \in Participants : Voted(p) => state[p] \in {"prepared", decision}
CommitDecided == \A p \in Participants : state[p] = "committed" => decision = "committed"

Inductive == Shapes /\ Announced /\ ReadyVoted /\ AllReady /\ VotersWait /\ CommitDecided
Safety == Consistent
=============================================================================
