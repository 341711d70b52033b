---- MODULE Shifts ----
EXTENDS Sequences
CONSTANT Move(_)
VARIABLE Row
Second == Tail(Row)[1]
Moved(s) == Move(s)[1]
====
