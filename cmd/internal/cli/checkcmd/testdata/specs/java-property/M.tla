---- MODULE M ----
EXTENDS TLC
ASSUME TLCGet("-Dtlc2.tool.impl.Tool.cdot") = "true"
====
