---- MODULE Base ----
CONSTANTS Node, Weight(_)
Nobody == CHOOSE n : n \notin Node
====
