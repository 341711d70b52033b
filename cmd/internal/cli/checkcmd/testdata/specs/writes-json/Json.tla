---- MODULE Json ----
\* A stand-in, because the pinned TLC lacks this module.
JsonSerialize(file, value) == TRUE
====
