---- MODULE Bare ----
EXTENDS Count
Low == TRUE
====
