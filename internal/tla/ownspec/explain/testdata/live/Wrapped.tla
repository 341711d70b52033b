---- MODULE Wrapped ----
(* TLC wraps each conjunct of the specification in the substitutions of this INSTANCE. *)
VARIABLES at, owner, tick
INSTANCE Live
====
