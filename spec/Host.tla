--------------------------------- MODULE Host ---------------------------------
(* The rules by which one replica copes with a WAL of limited size, and with ops that   *)
(* it lacks. The other modules give a replica unlimited space for repair, and state     *)
(* records of any length. The rules:                                                    *)
(*  - A fill, the write of a repaired body, is refused if it finds no space. It must    *)
(*    not wait, because a view change and a state transfer wait for all writes (R17).   *)
(*  - An append, the write of the next op, waits for space. The replica gives it up     *)
(*    when it changes its view, or when it is a backup that lacks a committed op.       *)
(*    A primary never stays in a view in which it has given one up (R17, R23).          *)
(*  - The last free slot is for the lowest missing op. Otherwise later ops fill the     *)
(*    WAL, and no checkpoint can cover them (R17).                                      *)
(*  - A state record leaves out committed headers to fit into a file. It never leaves   *)
(*    out an uncommitted one, because a boot takes its base for committed (R2).         *)
(*  - A primary that has lost the only copy of an uncommitted op leaves its view. Only  *)
(*    a merge can drop that op, and backups that hear a primary start none (R10).       *)
(*  - A group that is created after damage to the shared WAL writes a state record at   *)
(*    once. Otherwise its next boot counts it among the damaged groups (R15).           *)
(*  - A backup acknowledges no op above one that it lacks (R3).                         *)
(*                                                                                      *)
(* Abstractions:                                                                        *)
(*  - The other replicas are an environment that starts views, commits ops, serves      *)
(*    bodies and releases its log, each at any time. An op is its number.               *)
(*  - All bodies have one size. A checkpoint executes and releases one op in one step.  *)
(*  - One write is pending at a time. Only a backup restarts, and only a primary's body *)
(*    is corrupted.                                                                     *)
EXTENDS Naturals, FiniteSets

CONSTANTS MaxOp,    \* Length of the log.
          MaxView,  \* Views that the replica adopts or starts.
          Room,     \* Bodies that the WAL holds.
          Fit,      \* Headers to which a state record is shortened.
          Pipeline, \* Uncommitted ops in a log.
          Bugs      \* Deliberate defects.

\* TRUE: an append is a write of two steps, as a fill is. A cfg sets this like any constant.
\* It is a definition so that a cfg may also leave it out.
Appends == FALSE

BugNames ==
    { "fill_waits",              \* R17: a fill without space waits for it
      "fill_crowds_out",         \* R17: any missing op may take the last free slot
      "state_not_shortened",     \* R2: a state record has all headers above the checkpoint
      "state_drops_uncommitted", \* R2: ... or only the last Fit, committed or not
      "starving_primary_stays",  \* R10: a primary waits for a body that no replica has
      "no_state_after_damage",   \* R15: a new group writes no first state record
      "ack_above_missing",       \* R3: a backup acknowledges every op that it has stored
      "append_blocks_repair",    \* R17: a backup that lacks an op keeps a waiting append
      "append_blocks_view" }     \* R17: a change of view waits for an append without space
ASSUME /\ {MaxOp, MaxView, Room, Fit, Pipeline} \subseteq Nat \ {0}
       /\ Appends \in BOOLEAN /\ Bugs \subseteq BugNames

VARIABLES
  role,        \* "absent" until the group is created, then "backup" or "primary".
  views,       \* Counts towards MaxView.
  head,        \* The last op of the log.
  commit,      \* The last committed op.
  base,        \* The op that the replica's checkpoint covers.
  released,    \* The op that the checkpoints of the other replicas cover.
  stored,      \* The ops above base whose bodies are in the WAL.
  fill,        \* The op whose body is being written, or 0. Above head, it is an append.
  promised,    \* The highest op that the replica has acknowledged in this view.
  record_base, \* The newest state record has the headers above this op,
  record_head, \* ... up to this one.
  damaged,     \* The WAL has damage from before the group was created.
  recorded,    \* The group has a state record.
  untrusted    \* The last boot did not trust the log.
recordVars == <<record_base, record_head, damaged, recorded, untrusted>>
logVars == <<role, views, head, promised>>
vars == <<logVars, commit, base, released, stored, fill, recordVars>>

Bug(b) == b \in Bugs
Ops == 1..MaxOp
Min(a, b) == IF a < b THEN a ELSE b
Max(a, b) == IF a > b THEN a ELSE b
Minus(a, b) == IF a > b THEN a - b ELSE 0
HoldsThrough(op) == base+1..op \subseteq stored
HasSpace(op) ==
    /\ Cardinality(stored) < Room
    /\ Cardinality(stored) < Room - 1 \/ HoldsThrough(op - 1) \/ Bug("fill_crowds_out")
AppendWaits == fill > head /\ ~HasSpace(fill)

Init ==
    /\ role = "absent" /\ views = 0 /\ head = 0 /\ commit = 0 /\ base = 0 /\ released = 0
    /\ stored = {} /\ fill = 0 /\ promised = 0 /\ record_base = 0 /\ record_head = 0
    /\ damaged = FALSE /\ recorded = FALSE /\ untrusted = FALSE

-----------------------------------------------------------------------------
\* Damage: a batch of the shared WAL is corrupted before the group exists.
\* Go: internal/models/host damage.
Damage ==
    /\ role = "absent" /\ ~damaged /\ damaged' = TRUE
    /\ UNCHANGED <<logVars, commit, base, released, stored, fill, record_base, record_head,
                   recorded, untrusted>>

\* Create: the group is created.  After damage it writes its first state record.
\* Go: internal/models/host create; internal/runtime/replica Storage.recordEmpty.
Create ==
    /\ role = "absent" /\ role' = "backup"
    /\ recorded' = (damaged /\ ~Bug("no_state_after_damage"))
    /\ UNCHANGED <<views, head, promised, commit, base, released, stored, fill, record_base,
                   record_head, damaged, untrusted>>

\* Restart: a boot distrusts a group that has no state record behind the damage.
\* Go: internal/models/host restart; internal/storage/wal Report.Untrusted.
Restart ==
    /\ role = "backup" /\ fill' = 0
    /\ untrusted' = (damaged /\ ~recorded)
    /\ UNCHANGED <<logVars, commit, base, released, stored, record_base, record_head, damaged,
                   recorded>>

\* A view begins with a log up to h that is committed up to c, once no write is pending.
\* An append that waits for space is given up.
Drained == fill = 0 \/ (AppendWaits /\ ~Bug("append_blocks_view"))
EnterView(new_role, h, c) ==
    /\ Drained /\ fill' = 0 /\ role' = new_role /\ head' = h /\ commit' = c /\ promised' = 0
    /\ stored' = { op \in stored : op <= h }
    /\ record_head' = h /\ recorded' = TRUE /\ untrusted' = FALSE
    /\ record_base' = CASE Bug("state_not_shortened") -> base
                        [] Bug("state_drops_uncommitted") -> Max(base, Minus(h, Fit))
                        [] OTHER -> Max(base, Min(c, Minus(h, Fit)))
    /\ UNCHANGED <<base, released, damaged>>

\* Adopt(h, c): the replica adopts the headers of a view that another replica has started.
\* Go: internal/models/host adopt; impl/vsr StateRecord.Within.
Adopt(h, c) ==
    /\ role # "absent" /\ views < MaxView /\ views' = views + 1
    /\ commit <= c /\ c <= h /\ h - c <= Pipeline
    /\ EnterView("backup", h, c)

\* Lead: the replica holds its whole log, and becomes the primary of a new view.
\* Go: internal/models/host lead.
Lead ==
    /\ role = "backup" /\ views < MaxView /\ views' = views + 1 /\ HoldsThrough(head)
    /\ EnterView("primary", head, commit)

\* Prepare: the primary stores a new op.
\* Go: internal/models/host prepare.
Prepare ==
    /\ role = "primary" /\ head < MaxOp /\ head - commit < Pipeline
    /\ fill = 0 /\ Cardinality(stored) < Room
    /\ head' = head + 1 /\ stored' = stored \cup {head + 1}
    /\ UNCHANGED <<role, views, promised, commit, base, released, fill, recordVars>>

\* Corrupt: the primary loses the only copy of its first uncommitted op.
\* Go: internal/models/host corrupt.
Corrupt ==
    /\ role = "primary" /\ commit + 1 \in stored /\ stored' = stored \ {commit + 1}
    /\ UNCHANGED <<logVars, commit, base, released, fill, recordVars>>

\* LeaveView: that primary leaves its view, and the next merge drops the op.
\* Go: internal/models/host leaveView; impl/vsr Replica.starves.
CanLeave == /\ role = "primary" /\ commit < head /\ commit + 1 \notin stored
            /\ Drained /\ ~Bug("starving_primary_stays")
LeaveView ==
    /\ CanLeave /\ UNCHANGED views
    /\ EnterView("backup", commit, commit)

\* Commit: a quorum holds the next op.  The others can commit without a backup.
\* Go: internal/models/host commit.
CanCommit == commit < head /\ (role = "primary" => commit + 1 \in stored)
Commit ==
    /\ CanCommit /\ commit' = commit + 1
    /\ UNCHANGED <<logVars, base, released, stored, fill, recordVars>>

\* BeginFill(op): the body of a missing op arrives, in any order.
\* Go: internal/models/host beginFill; impl/vsr Replica.fill.
CanFill(op) == role = "backup" /\ fill = 0 /\ op \in base+1..head /\ op \notin stored
               /\ op > released
BeginFill(op) ==
    /\ CanFill(op) /\ fill' = op
    /\ UNCHANGED <<logVars, commit, base, released, stored, recordVars>>

\* BeginAppend: the replica begins to write the next op of its log.
\* Go: internal/models/host beginAppend; impl/vsr Replica.appendPrepare.
BeginAppend ==
    /\ Appends /\ role # "absent" /\ fill = 0 /\ head < MaxOp /\ head - commit < Pipeline
    /\ fill' = head + 1
    /\ UNCHANGED <<logVars, commit, base, released, stored, recordVars>>

\* StoreFill: the write finds space.  An append thereby enters the log.
\* Go: internal/models/host storeFill; internal/runtime/replica Host.crowdsOut.
StoreFill ==
    /\ fill > 0 /\ HasSpace(fill) /\ stored' = stored \cup {fill} /\ fill' = 0
    /\ head' = Max(head, fill)
    /\ UNCHANGED <<role, views, promised, commit, base, released, recordVars>>

\* RefuseFill: it finds none, and is given up.  Repair asks for the op again.  To the other
\* modules, that is a lost message.
\* Go: internal/models/host refuseFill; impl/vsr Replica.onFillRefused, Replica.onAppendsDropped.
CanRefuse ==
    IF fill <= head THEN ~Bug("fill_waits")
    ELSE role = "backup" /\ base < commit /\ base + 1 \notin stored /\ ~Bug("append_blocks_repair")
RefuseFill ==
    /\ fill > 0 /\ ~HasSpace(fill) /\ CanRefuse /\ fill' = 0
    /\ UNCHANGED <<logVars, commit, base, released, stored, recordVars>>

\* Acknowledge(op): a backup sends PrepareOK.
\* Go: internal/models/host Acknowledge; impl/vsr Replica.isAboveMissing.
Acknowledge(op) ==
    /\ role = "backup" /\ op \in stored /\ op > promised
    /\ HoldsThrough(op) \/ Bug("ack_above_missing")
    /\ promised' = op
    /\ UNCHANGED <<role, views, head, commit, base, released, stored, fill, recordVars>>

\* Checkpoint: the replica executes its next op, and releases it.
\* Go: internal/models/host checkpoint.
CanCheckpoint == base < commit /\ base + 1 \in stored
Checkpoint ==
    /\ CanCheckpoint /\ base' = base + 1 /\ stored' = stored \ {base + 1}
    /\ UNCHANGED <<logVars, commit, released, fill, recordVars>>

\* Release: the other replicas release a committed op, and cannot serve it any more.
\* Go: internal/models/host release.
Release ==
    /\ released < commit /\ released' = released + 1
    /\ UNCHANGED <<logVars, commit, base, stored, fill, recordVars>>

\* Transfer: the replica installs their checkpoint, once no write is pending.
\* Go: internal/models/host transfer.
CanTransfer == role = "backup" /\ fill = 0 /\ base < released /\ base + 1 \notin stored
Transfer ==
    /\ CanTransfer /\ base' = released /\ stored' = { op \in stored : op > released }
    /\ UNCHANGED <<logVars, commit, released, fill, recordVars>>

Next ==
    \/ Damage
    \/ Create
    \/ Restart
    \/ \E h \in 0..MaxOp, c \in 0..MaxOp : Adopt(h, c)
    \/ Lead
    \/ Prepare
    \/ Corrupt
    \/ LeaveView
    \/ Commit
    \/ \E op \in Ops : BeginFill(op)
    \/ BeginAppend
    \/ StoreFill
    \/ RefuseFill
    \/ \E op \in Ops : Acknowledge(op)
    \/ Checkpoint
    \/ Release
    \/ Transfer
Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* NoStall, R10, R17: a replica with an op that it has not executed can take a step towards
\* executing or dropping it.  That step needs no restart and no new view of another replica.
\* Mutants fill_waits, fill_crowds_out, starving_primary_stays, append_blocks_repair and
\* append_blocks_view break it.
NoStall ==
    base < head =>
        \/ CanCheckpoint \/ CanCommit \/ CanTransfer \/ CanLeave
        \/ fill > 0 /\ (HasSpace(fill) \/ CanRefuse)
        \/ CanFill(base + 1) /\ HasSpace(base + 1)

\* RecordFits, R2, R17: a state record has a bounded length, however old the checkpoint is.
\* Mutant state_not_shortened breaks it.
RecordFits == record_head - record_base <= Max(Fit, Pipeline)

\* BaseCommitted, R2, R11: the ops that a state record leaves out are committed.
\* Mutant state_drops_uncommitted breaks it.
BaseCommitted == record_base <= commit

\* TrustedUnlessDamaged, R15: damage from before a group existed never makes its log untrusted.
\* Mutant no_state_after_damage breaks it.
TrustedUnlessDamaged == ~untrusted

\* PrefixHeld, R3: a backup holds every op up to the one that it has acknowledged.
\* Mutant ack_above_missing breaks it.
PrefixHeld == HoldsThrough(promised)
=============================================================================
