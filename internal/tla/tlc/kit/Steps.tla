---- MODULE Steps ----
\* Like Lesson, for the classes of the PlusCal translator.
EXTENDS Naturals
(* --algorithm Steps {
  variables n = 0;
  fair process (P \in 1..2) { a: while (n < 2) { either { n := n + 1 } or { await n > 0 } } }
} *)
====
