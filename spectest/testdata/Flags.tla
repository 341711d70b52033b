---- MODULE Flags ----
\* A set and a function to booleans, which Go may both keep as a map[string]bool.
VARIABLES set, function
Init == set = {} /\ function = <<>>
Next == UNCHANGED <<set, function>>
====
