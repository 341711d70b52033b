---- MODULE SequencesExt ----
\* A stand-in with the name of a community module.
EXTENDS Sequences
Last(s) == s[Len(s)]
====
