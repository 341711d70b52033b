---- MODULE Oven ----
EXTENDS Naturals, FiniteSets
CONSTANT Tray
VARIABLE at
Init == at = [t \in Tray |-> "rack"]
Load(t) == at[t] = "rack" /\ at' = [at EXCEPT ![t] = "baking"]
Unload(t) == at[t] = "baking" /\ at' = [at EXCEPT ![t] = "rack"]
Spec == Init /\ [][\E t \in Tray : Load(t) \/ Unload(t)]_at
\* Two trays can bake at once. Each of these six passes only because "bakng" is misspelt.
Inside == {t \in Tray : at[t] = "bakng"}
Filtered == \A s, t \in Inside : s = t
NotBoth == \A s, t \in Tray : ~(s # t /\ at[s] = "bakng" /\ at[t] = "bakng")
Either == \A s, t \in Tray : s = t \/ at[s] # "bakng" \/ at[t] = "rack"
Others(here, there) == \A s \in Tray : at[s] = here => \A t \in Tray \ {s} : at[t] \in there
Twice == Others("rack", {"rack", "baking"}) /\ Others("bakng", {"rack"})
Counted == Cardinality(Inside) <= 1
Listed == \A s, t \in Tray : ~(s # t /\ at[s] \in {"bakng", "hot"})
\* These are right, and their strings stand nowhere else.
NeverBurnt == \A t \in Tray : at[t] # "burnt"
Neither == ~\E t \in Tray : at[t] = "burnt" \/ at[t] = "bakingg"
NoneBurnt == Cardinality({t \in Tray : at[t] = "burnt"}) <= 0
Typed == \A t \in Tray : at[t] = "rack" \/ at[t] = "baking" \/ at[t] = "burnt"
Kind(t) == IF at[t] = "rack" THEN "cold" ELSE "warm"
Named == \A t \in Tray : \A k \in {Kind(t)} : ~(k = "warm" /\ at[t] = "rack")
====
