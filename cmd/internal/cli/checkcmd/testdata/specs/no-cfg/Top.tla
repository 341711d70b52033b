---- MODULE Top ----
EXTENDS Base
VARIABLE holder
Init == holder = Nobody
Next == holder' \in Node
TypeOK == holder \in Node \cup {Nobody}
====
