---- MODULE Both ----
EXTENDS Gcd, Till
====
