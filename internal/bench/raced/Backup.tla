---- MODULE Backup ----
\* A primary sends its log to backups over a network that loses and reorders messages.
EXTENDS Naturals, Sequences, FiniteSets
CONSTANTS Backups, Values, LengthMax, Quorum
VARIABLES log, copy, acked, commit, network
vars == <<log, copy, acked, commit, network>>

Init ==
  /\ log = <<>> /\ commit = 0 /\ network = {}
  /\ copy = [b \in Backups |-> <<>>]
  /\ acked = [b \in Backups |-> 0]

Propose(v) ==
  /\ Len(log) < LengthMax
  /\ log' = Append(log, v)
  /\ UNCHANGED <<copy, acked, commit, network>>

Send(b) ==
  /\ acked[b] < Len(log)
  /\ LET op == acked[b] + 1
     IN network' = network \cup {[kind |-> "prepare", peer |-> b, op |-> op, value |-> log[op]]}
  /\ UNCHANGED <<log, copy, acked, commit>>

Store(m) ==
  /\ m.kind = "prepare"
  /\ copy' = [copy EXCEPT ![m.peer] = IF m.op = Len(@) + 1 THEN Append(@, m.value) ELSE @]
  /\ network' = (network \ {m}) \cup {[m EXCEPT !.kind = "ok"]}
  /\ UNCHANGED <<log, acked, commit>>

Count(m) ==
  /\ m.kind = "ok"
  /\ acked' = [acked EXCEPT ![m.peer] = IF m.op > @ THEN m.op ELSE @]
  /\ network' = network \ {m}
  /\ UNCHANGED <<log, copy, commit>>

Commit ==
  /\ commit < Len(log)
  /\ Cardinality({b \in Backups : acked[b] > commit}) >= Quorum
  /\ commit' = commit + 1
  /\ UNCHANGED <<log, copy, acked, network>>

Lose(m) == network' = network \ {m} /\ UNCHANGED <<log, copy, acked, commit>>

Next ==
  \/ Commit
  \/ \E v \in Values : Propose(v)
  \/ \E b \in Backups : Send(b)
  \/ \E m \in network : Store(m) \/ Count(m) \/ Lose(m)

Spec == Init /\ [][Next]_vars /\ WF_vars(Next)

Prefix == \A b \in Backups : copy[b] = SubSeq(log, 1, Len(copy[b]))
Durable == 2 * Cardinality({b \in Backups : Len(copy[b]) >= commit}) > Cardinality(Backups)
Commits == Len(log) > 0 ~> commit > 0
====
