------------------------------ MODULE TwoPhase ------------------------------
(* Two-phase commit: a coordinator commits once each participant has voted yes. *)
CONSTANT Participants
VARIABLES state, decision, ready, sent

Init == /\ state = [p \in Participants |-> "working"]
        /\ decision = "none" /\ ready = {} /\ sent = {}

Vote(p) == /\ state[p] = "working"
           /\ state' = [state EXCEPT ![p] = "prepared"]
           /\ sent' = sent \cup {[type |-> "Yes", from |-> p]}
           /\ UNCHANGED <<decision, ready>>

GiveUp(p) == /\ state[p] = "working"
             /\ state' = [state EXCEPT ![p] = "aborted"]
             /\ UNCHANGED <<decision, ready, sent>>

Count(p) == /\ decision = "none" /\ [type |-> "Yes", from |-> p] \in sent
            /\ ready' = ready \cup {p}
            /\ UNCHANGED <<state, decision, sent>>

Decide(outcome) == /\ decision = "none" /\ (outcome = "committed" => ready = Participants)
                   /\ decision' = outcome
                   /\ sent' = sent \cup {[type |-> outcome]}
                   /\ UNCHANGED <<state, ready>>

Learn(p) == \E m \in sent : /\ m.type # "Yes"
                            /\ state' = [state EXCEPT ![p] = m.type]
                            /\ UNCHANGED <<decision, ready, sent>>

Next == \/ \E p \in Participants : Vote(p) \/ GiveUp(p) \/ Count(p) \/ Learn(p)
        \/ Decide("committed") \/ Decide("aborted")

Consistent == \A p, q \in Participants : ~(state[p] = "committed" /\ state[q] = "aborted")
=============================================================================
