---- MODULE M ----
EXTENDS TLC, Json
VARIABLE on
Init == on = FALSE
Next == on' = ~on
Logged == on \in BOOLEAN /\ JsonSerialize("level.json", TLCGet("level"))
====
