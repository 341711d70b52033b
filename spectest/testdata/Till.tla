---- MODULE Till ----
EXTENDS Naturals
VARIABLES cash, isOpen
Init == cash \in 0..1 /\ isOpen = TRUE
Put == \E amount \in 1..2 : isOpen /\ cash + amount < 4 /\ cash' = cash + amount /\ UNCHANGED isOpen
Take == isOpen /\ cash > 0 /\ cash' = cash - 1 /\ UNCHANGED isOpen
Open == ~isOpen /\ isOpen' = TRUE /\ UNCHANGED cash
Shut == isOpen /\ isOpen' = FALSE /\ UNCHANGED cash
Toggle == Open \/ Shut
Next == Put \/ Take \/ Toggle
====
