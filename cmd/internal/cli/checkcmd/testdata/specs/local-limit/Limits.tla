---- MODULE Limits ----
Limit == 3
====
