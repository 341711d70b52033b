------------------------------- MODULE DiskBoots -------------------------------
(* What a host shows of a boot of Disk. boots.go compares this with production. *)
EXTENDS Disk
VARIABLE shown

\* The lowest base that a boot reaches if it restores all headers that it can.
LowestBase ==
  LET hole == Above(Prefix(LogOf(memory, snapshot), BootBase), Len(snapshot))
      ends == {Len(snapshot)} \cup { Len(e) : e \in hole \ memory.stored }
  IN CHOOSE base \in ends : \A other \in ends : other <= base

Show(restores) ==
  LET b == Found(IF restores /\ Closes(LowestBase) THEN LowestBase ELSE BootBase)
      missing == Above(b.log, b.base) \ b.stored IN
  /\ Closes(b.base)
  /\ shown' = [view |-> b.view, log_view |-> b.log_view, log |-> b.log, base |-> b.base,
               untrusted |-> b.untrusted, checkpoint |-> Len(b.checkpoint),
               missing |-> { Len(e) : e \in missing },
               marked |-> { Len(e) : e \in missing \cap (b.faulty \cup b.doubtful) }]
================================================================================
