---- MODULE Starve_TTrace_1799065640 ----
\* These are the parts of TLC's file that a replay reads.
_prop == ~(([]<>(owner = ("none")))/\([]<>(owner = ("b"))))
====

---- MODULE Starve_TETrace ----
trace ==
    <<
    ([owner |-> "none",pc |-> [c |-> "idle", a |-> "idle", b |-> "idle"]]),
    ([owner |-> "none",pc |-> [c |-> "idle", a |-> "waits", b |-> "idle"]]),
    ([owner |-> "none",pc |-> [c |-> "waits", a |-> "waits", b |-> "idle"]]),
    ([owner |-> "none",pc |-> [c |-> "waits", a |-> "waits", b |-> "waits"]]),
    ([owner |-> "b",pc |-> [c |-> "waits", a |-> "waits", b |-> "in"]]),
    ([owner |-> "none",pc |-> [c |-> "waits", a |-> "waits", b |-> "idle"]])
    >>
====

---- CONFIG Starve_TTrace_1799065640 ----
CONSTANTS
    Client = {"b", "a"}
_TTraceLassoStart = 4
_TTraceLassoEnd = 6
====
