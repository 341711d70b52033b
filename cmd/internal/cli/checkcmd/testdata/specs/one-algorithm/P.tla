---- MODULE P ----
EXTENDS Integers
(* --algorithm P { variable x = 0; { a: x := 5 } } *)
(* To check that it ends, begin it with
   --fair algorithm P
   instead. *)
Small == x < 3
====
