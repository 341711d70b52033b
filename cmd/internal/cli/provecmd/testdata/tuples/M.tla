---- MODULE M ----
EXTENDS Integers
CONSTANT Names
VARIABLES weight, link
Extra[a \in Names] == IF a = "root" THEN 2 ELSE 1
Init == weight = [a, b \in Names |-> 0] /\ link = {}
Connect(a, b) == a # b /\ <<b, a>> \notin link /\ link' = {<<a, b>>} /\ UNCHANGED weight
Weigh == \E <<a, b>> \in link : weight' = [weight EXCEPT ![a, b] = Extra[b]] /\ link' = {}
Next == Weigh \/ \E a, b \in Names : ~ENABLED Weigh /\ Connect(a, b)
NoLoop == \A <<a, b>> \in Names \X Names : a = b => weight[a, b] = 0 /\ <<a, b>> \notin link
====
