---- MODULE Shelves ----
EXTENDS Sequences
Last(s) == s[Len(s)]
====
