---- MODULE Traps ----
\* Without Deliver's guard there are as many states, but others. Java counts an emoji twice.
VARIABLES status, up
Deliver == status = "wait" /\ up /\ status' = "got" /\ UNCHANGED up
Timeout == ~ENABLED Deliver /\ status' = "late" /\ UNCHANGED up
Break == (* 🔒 *) ~~up /\ status' = "broken" /\ UNCHANGED up
Spec == status = "wait" /\ up = FALSE /\ [][Deliver \/ Timeout \/ Break]_<<status, up>>
Safe == status # "broken"
Still == [][status' # status => up' = up]_up
====
