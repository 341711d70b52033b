---- MODULE Claims ----
(* Each value that Set can write, other than 0 to 2, breaks exactly one claim. *)
EXTENDS Naturals, TLC
VARIABLES x, seen
vars == <<x, seen>>
Init == x \in {0, 9} /\ seen = <<>>
Set(k) == \E v \in 0..8 : x' = v /\ seen' = (k :> v) @@ seen
Close == \E Q \in {{0}, {1, 2}} : x \in Q /\ x' = 0 /\ seen' = <<>>
Next == Close \/ \E k \in {"a", "b"} : Set(k)
Spec == Init /\ [][Next]_vars /\ [](x # 3) /\ WF_vars(Close)

Invariant == x # 4
Never(P) == [](~P)
Each == \A n \in {5, 6} : Never(x = n)
Step == x # 9 /\ [][x' # 7]_x
Guarded == 1 < 2 => [](x # 8 /\ [](x # 8))
Live == \A n \in Nat : x = n ~> x = 0
Nested == [](x = 1 => [](x > 0))
====
