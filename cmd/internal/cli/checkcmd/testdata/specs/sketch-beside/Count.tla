---- MODULE Count ----
EXTENDS Naturals
(* --algorithm Count { variable n = 0; { Up: while (n < 2) { n := n + 1 } } } *)
====
