---- MODULE Own ----
EXTENDS Gcd
(* --algorithm Own { variable x = 0; { Set: x := Gcd(4, 6) } } *)
Low == x < 2
====
