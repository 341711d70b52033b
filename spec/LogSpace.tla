------------------------------ MODULE LogSpace ------------------------------
(* Reclaiming space in a node's shared WAL (R17). A full WAL accepts no op, so a node   *)
(* deadlocks if only a new op can trigger the checkpoint that would free space.         *)
(* Package wal says how much space must stay free. This module shows that some group    *)
(* always acts, so that a request which clients keep retrying is eventually executed.   *)
(*                                                                                      *)
(* The rules:                                                                           *)
(*  - A checkpoint becomes due by the number of ops. A group checks that when it        *)
(*    executes an op, and also at each tick, because no further op may come.            *)
(*  - The node examines the WAL at each synced state record, new file and refusal. If   *)
(*    the WAL is more than half full, the node asks the groups that pin the oldest file *)
(*    to release it. The request lasts for one tick.                                    *)
(*  - A group that is asked takes a checkpoint if it has executed new ops. Otherwise it *)
(*    rewrites its state record, if that record pins the file.                          *)
(*  - A failed checkpoint is retried after a delay.                                     *)
(*  - State records may use one file more than ops. A write that frees the oldest file  *)
(*    is never refused: an awaited state record, or moved records.                      *)
(*  - The node moves records that no checkpoint covers out of the oldest file. It       *)
(*    starts when ops have begun their last file and a quarter of the WAL is garbage,   *)
(*    and at the latest before the file for state records is full.                      *)
(*  - If too little is garbage for that, the node asks all groups for a checkpoint.     *)
(*  - A deleted group pins its files until the checkpoint of the metadata group (the    *)
(*    keeper, group 1) covers the deletion. The node asks the keeper for that           *)
(*    checkpoint.                                                                       *)
(*  - After a boot, a group runs only once the keeper has executed its creation again,  *)
(*    for which the keeper needs a state record. So the node also asks the keeper to    *)
(*    free the files that such a group pins.                                            *)
(*                                                                                      *)
(* Abstractions:                                                                        *)
(*  - Appends are synced at once, and all records have one size. Disk covers            *)
(*    corruption and loss at boot. The only view change is the                          *)
(*    keeper's after a boot.                                                            *)
(*  - Every op in the WAL can commit, except those that Cut counts.                     *)
(*  - Files stands for the first limit that the WAL reaches: files, index or disk.      *)
(*  - A checkpoint has two steps: it begins, and then its snapshot and its reference in *)
(*    the superblock are written. Either step can fail.                                 *)
(*  - Checkpoints that are due by bytes limit memory, not the WAL, and are left out.    *)
(*                                                                                      *)
(* A WAL is too small if the ops that never commit, and one state record for each       *)
(* group, take more than three quarters of all its files but one. Progress may then     *)
(* fail, as a test of the Go model shows.                                               *)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS Groups,   \* Number of groups; group 1 is the keeper.
          MaxOp,    \* Requests that are offered to group 1,
          OtherOp,  \* ... and to each other group.
          Cut,      \* The last ops of group 2 that never commit, as after a view change.
          Creation, \* Op of group 1 that creates group 2; 0: it is there from the start.
          Removal,  \* Op of group 1 that removes group 2; 0: none.
          Room,     \* Records that a file has room for.
          Files,    \* Files that ops may take.
          Every,    \* Ops from a checkpoint to the next one that is due.
          Half,     \* Ops above a checkpoint beyond which none is taken.
          Queue,    \* Requests of a group that may wait until they become ops.
          MaxFail,  \* Checkpoints that come to nothing.
          MaxBoot,  \* Boots of the node.
          Bugs      \* Deliberate defects.
BugNames ==
    { "due_only_when_executed",     \* R17: a tick begins no checkpoint that is due
      "asks_at_flushes_only",       \* R17: neither a new file nor a refusal has the log ask
      "asks_at_files_only",         \* R17: a refusal does not
      "state_not_repeated",         \* R17: a group with nothing new to cover does nothing
      "no_reserve_for_state",       \* R17: state records have the files that ops have
      "ops_in_reserve",             \* R17: ops go on in a file that state records have begun
      "nothing_moved",              \* R17: what no checkpoint covers stays in the oldest file
      "moves_only_in_reserve",      \* R17: ... until state records fill their file
      "asks_oldest_only",           \* R17: who has no op in that file is never asked
      "awaited_state_refused",      \* R17: the record that lets a file go finds the log full
      "wait_counts_ops",            \* R17: a failed checkpoint waits for the next op
      "released_before_state_record", \* R17: ... above the new base
      "unhosted_asks_nobody",       \* R17: a group without a host is never asked to free space
      "gone_group_kept",            \* R17: a deleted group keeps its files forever
      "gone_asks_nobody",           \* R17: its keeper is not asked for a checkpoint
      "gone_too_early" }            \* R17: its files go before that checkpoint
ASSUME /\ {MaxOp, OtherOp, Creation, Removal, MaxFail, MaxBoot} \subseteq Nat
       /\ {Groups, Room, Every, Half, Queue} \subseteq Nat \ {0} /\ Files \in Nat \ {0, 1}
       /\ Cut \in 0..OtherOp
       /\ Creation + Removal > 0 => Groups > 1
       /\ Removal > 0 => Creation + MaxBoot = 0
       /\ Every <= Half \* Else it is full before one is due.
       /\ Bugs \subseteq BugNames

VARIABLES
  head,     \* [Group -> Nat]: the newest op.
  stored,   \* ... the newest op in the log; those above found no room and are held.
  commit,   \* ... the newest op executed.
  base,     \* ... the op that the newest checkpoint covers.
  running,  \* ... the op that the one under way will cover, or 0.
  waits,    \* ... whether the last one failed and none is tried yet.
  owes,     \* ... whether a state record is to be written.
  released, \* ... the base of the newest state record: the log may go up to there.
  gone,     \* ... whether the group exists no more.
  asked,    \* [Group -> SUBSET Asks]: what the log asks the group for.
  files,    \* Seq(Seq(record)): the log, oldest first.
  moved,    \* What no checkpoint covers was moved out of the oldest file.
  booting,  \* The keeper has booted, and has no state record of a new view yet.
  fails,    \* Counts towards MaxFail,
  boots     \* ... and towards MaxBoot.
vars == <<head, stored, commit, base, running, waits, owes, released, gone, asked,
          files, moved, booting, fails, boots>>
bootVars == <<booting, boots>>

Group == 1..Groups
Keeper == 1
Asks == {"checkpoint", "state"}
Bug(b) == b \in Bugs
Offered(g) == IF g = Keeper THEN MaxOp ELSE OtherOp
Commits(g) == IF g = 2 THEN OtherOp - Cut ELSE Offered(g)
Hosted(g) == g = 2 => commit[Keeper] >= Creation
Serves(g) == Hosted(g) /\ ~gone[g] /\ ~(g = Keeper /\ booting)

-----------------------------------------------------------------------------
\* The files.
Op(g, k) == [group |-> g, kind |-> "op", op |-> k]
\* A state record has all of the log that is stored; what is held comes behind it.
State(g) == [group |-> g, kind |-> "state", op |-> 0]
Has(fs, x) == \E i \in 1..Len(fs) : \E j \in 1..Len(fs[i]) : fs[i][j] = x
Last(fs) == fs[Len(fs)]

\* Whether a record finds room, if so many files may be taken.
Fits(fs, limit) == Len(Last(fs)) < Room \/ Len(fs) < limit
Put(fs, x) == IF Len(Last(fs)) < Room THEN [fs EXCEPT ![Len(fs)] = Append(@, x)]
              ELSE Append(fs, <<x>>)
OpFits == /\ Fits(files, Files)
          /\ Len(files) <= Files \/ Bug("ops_in_reserve")

\* What keeps the oldest file of fs.  The log knows of each group up to which op it may go
\* and whether it is gone; no boot asks for a departed group.
Known == [released |-> released, gone |-> gone]
Departed(known, g) ==
    /\ known.gone[g] /\ ~Bug("gone_group_kept")
    /\ known.released[Keeper] >= Removal \/ Bug("gone_too_early")
Needed(known, x) ==
    /\ x.kind = "op" /\ ~Departed(known, x.group)
    /\ known.gone[x.group] \/ x.op > known.released[x.group]
Uncovered(fs, known, x) == Needed(known, x) /\ ~Has(Tail(fs), x)
NeedsCheckpoint(fs, known, g) ==
    \E i \in 1..Len(fs[1]) : fs[1][i].group = g /\ Uncovered(fs, known, fs[1][i])
NeedsState(fs, known, g) ==
    /\ ~Departed(known, g) /\ \E i \in 1..Len(fs[1]) : fs[1][i].group = g
    /\ ~Has(Tail(fs), State(g))
Needs(fs, known, g) == { a \in Asks : \/ a = "checkpoint" /\ NeedsCheckpoint(fs, known, g)
                                      \/ a = "state" /\ NeedsState(fs, known, g) }
Keeps(fs, known, g) ==
    \/ NeedsCheckpoint(fs, known, g)
    \/ NeedsState(fs, known, g) /\ ~Bug("released_before_state_record")

\* Nothing keeps the oldest file.
Goes(fs, known) == Len(fs) > 1 /\ \A g \in Group : ~Keeps(fs, known, g)

\* Soon no op will find room though the log needs little of what it has, or not even a state
\* record will.  Then what keeps the oldest file is written again at the head; a state record is
\* not, its group is asked for another.
NeededOps(fs, known) ==
    Cardinality({ x \in UNION { { fs[i][j] : j \in 1..Len(fs[i]) } : i \in 1..Len(fs) } :
                    Needed(known, x) })
Sparse(fs, known) == 4 * (NeededOps(fs, known) + Groups) <= 3 * (Len(fs) - 1) * Room
Tight(fs, known) ==
    \/ Len(fs) >= Files /\ Sparse(fs, known) /\ ~Bug("moves_only_in_reserve")
    \/ Len(fs) > Files /\ 2 * Len(Last(fs)) > Room
RECURSIVE Move(_, _, _)
Move(fs, known, i) ==
    IF i > Len(fs[1]) THEN fs
    ELSE IF Uncovered(fs, known, fs[1][i])
         THEN Move(Put(fs, fs[1][i]), known, i + 1) ELSE Move(fs, known, i + 1)

\* What the log asks group g for: it is more than half full.  Where a group is gone or has
\* no host, the keeper must move on.
Kept(known, h) == \/ known.gone[h] /\ ~Bug("gone_asks_nobody")
                  \/ ~Hosted(h) /\ ~Bug("unhosted_asks_nobody")
AsksOf(fs, known, g) ==
    IF Len(fs) = 1 \/ 2 * Len(fs) <= Files \/ known.gone[g] THEN {}
    ELSE Needs(fs, known, g) \cup
         IF g = Keeper /\ \E h \in Group : Kept(known, h) /\ Needs(fs, known, h) # {}
         THEN {"checkpoint"} ELSE {}

\* What keeps the oldest file may never commit, and is moved only if the others make room.
Asked(fs, known, g) ==
    IF /\ AsksOf(fs, known, g) = {} /\ ~known.gone[g] /\ ~Bug("asks_oldest_only")
       /\ Len(fs) >= Files /\ ~Sparse(fs, known)
    THEN {"checkpoint"} ELSE AsksOf(fs, known, g)

\* A group that the oldest file waits for may go beyond the bound: its record is the way out.
StateFits(g) ==
    IF Bug("no_reserve_for_state") THEN Fits(files, Files)
    ELSE \/ Fits(files, Files + 1)
         \/ AsksOf(files, Known, g) # {} /\ ~Bug("awaited_state_refused")

\* What becomes of files when the log is looked at: the oldest go, or what keeps the oldest is
\* moved; the groups that keep it then are asked.  A look needs no step of its own: nothing is
\* appended before it, and what the groups do meanwhile they might have done before.
\* Go: internal/models/logspace looked; internal/runtime/replica Storage.releaseLog, moveOldest;
\*     internal/storage/wal Log.Release, Log.Move.
\* Inside ENABLED, TLC evaluates an argument again at each use, and a recursion multiplies that
\* cost. Each argument is therefore bound to a value first, and Looked is a set of one result.
RECURSIVE Looked(_, _, _)
Looked(fs, known, was) ==
    IF Goes(fs, known) THEN UNION { Looked(rest, known, FALSE) : rest \in {Tail(fs)} }
    ELSE IF Tight(fs, known) /\ ~was /\ ~Bug("nothing_moved")
    THEN UNION { Looked(after, known, TRUE) : after \in {Move(fs, known, 1)} }
    ELSE {[files |-> fs, moved |-> was, asked |-> [g \in Group |-> Asked(fs, known, g)]]}
LookAt(newFiles, newKnown) ==
    \E fs \in {newFiles}, known \in {newKnown} : \E log \in Looked(fs, known, moved) :
        files' = log.files /\ moved' = log.moved /\ asked' = log.asked

\* An op is appended.  The log is looked at if that took another file.
AppendOp(x) ==
    IF Len(Last(files)) = Room /\ ~Bug("asks_at_flushes_only") THEN LookAt(Put(files, x), Known)
    ELSE files' = Put(files, x) /\ UNCHANGED <<moved, asked>>
\* Nothing could be appended: so the log is looked at, too.
Refuses ==
    IF Bug("asks_at_flushes_only") \/ Bug("asks_at_files_only")
    THEN UNCHANGED <<files, moved, asked>>
    ELSE LookAt(files, Known)

-----------------------------------------------------------------------------
\* A node takes no op while records are held, or too far above a checkpoint: its state
\* record must fit into a file.
Held == \E g \in Group : stored[g] < head[g] \/ (owes[g] /\ ~StateFits(g))
Full(g) == Held \/ head[g] > base[g] + Half
Init ==
    /\ head = [g \in Group |-> 0] /\ stored = head
    /\ commit = head /\ base = head /\ running = head /\ released = head
    /\ waits = [g \in Group |-> FALSE] /\ owes = waits /\ gone = waits
    /\ asked = [g \in Group |-> {}]
    /\ files = << <<>> >> /\ moved = FALSE /\ booting = FALSE /\ fails = 0 /\ boots = 0

\* Prepare(g): a request becomes the next op of g.  A full node takes none, but some may have
\* waited.  The op is appended; if there is no room, or older records are held, it is held.
\* Go: internal/models/logspace prepare; internal/runtime/replica Storage.storePrepares, Storage.appendLog, Host.full.
Waited(g) == /\ head[g] < base[g] + Half + Queue
             /\ Held => head[g] < stored[g] + Queue
Prepare(g) ==
    /\ Serves(g) /\ head[g] < Offered(g)
    /\ ~Full(g) \/ Waited(g)
    /\ head' = [head EXCEPT ![g] = @ + 1]
    /\ UNCHANGED <<commit, base, running, waits, owes, released, gone, fails, bootVars>>
    /\ IF ~Held /\ OpFits
       THEN stored' = [stored EXCEPT ![g] = @ + 1] /\ AppendOp(Op(g, head[g] + 1))
       ELSE stored' = stored /\ Refuses

\* StoreHeld(g): an op that waited for free space is stored.
\* Go: internal/models/logspace storeHeld; internal/runtime/replica walQueue.take.
StoreHeld(g) ==
    /\ stored[g] < head[g] /\ OpFits
    /\ stored' = [stored EXCEPT ![g] = @ + 1]
    /\ UNCHANGED <<head, commit, base, running, waits, owes, released, gone, fails, bootVars>>
    /\ AppendOp(Op(g, stored[g] + 1))

\* Refuse: what is held is tried again in time, and refused: what the log asked for counted at
\* one tick.
\* Go: internal/models/logspace refuse; internal/runtime/replica walQueue.tick, Storage.appendLog.
Refuse ==
    /\ \E g \in Group : \/ stored[g] < head[g] /\ ~OpFits
                        \/ owes[g] /\ ~StateFits(g)
    /\ UNCHANGED <<head, stored, commit, base, running, waits, owes, released, gone, fails,
                   bootVars>>
    /\ Refuses
    /\ <<files, moved, asked>>' # <<files, moved, asked>>

\* Execute(g): g executes its next op, and begins a checkpoint if one is due.  The removal
\* of group 2 ends what that has under way, and has the log looked at.
\* Go: internal/models/logspace execute; internal/runtime/replica Host.executed, Storage.Forget.
Due(g, k) == running[g] = 0 /\ ~waits[g] /\ k >= base[g] + Every
Execute(g) ==
    /\ Serves(g) /\ commit[g] < stored[g] /\ commit[g] < Commits(g)
    /\ commit' = [commit EXCEPT ![g] = @ + 1]
    /\ LET op == commit[g] + 1
           removes == g = Keeper /\ op = Removal
           left(h) == removes /\ h = 2
       IN /\ running' = [h \in Group |-> CASE h = g /\ Due(g, op) -> op
                                           [] left(h) -> 0
                                           [] OTHER -> running[h]]
          /\ gone' = [h \in Group |-> gone[h] \/ left(h)]
          /\ waits' = [h \in Group |-> waits[h] /\ ~left(h)
                                       /\ ~(h = g /\ Bug("wait_counts_ops"))]
          /\ UNCHANGED <<head, stored, base, owes, released, fails, bootVars>>
          /\ IF removes THEN LookAt(files, [Known EXCEPT !.gone[2] = TRUE])
             ELSE UNCHANGED <<files, moved, asked>>

\* Tick(g): time passes at the host of g, and no checkpoint is in progress.  It begins one that
\* is due, or what the log asks for, and forgets that it was asked.
\* Go: internal/models/logspace tick; internal/runtime/replica Host.tickCheckpoints; impl/vsr RepeatState.
DueAtTick(g) == Due(g, commit[g]) /\ ~Bug("due_only_when_executed")
Repeats(g) == "state" \in asked[g] /\ commit[g] = base[g] /\ ~Bug("state_not_repeated")
Tick(g) ==
    /\ Hosted(g) /\ ~gone[g] /\ running[g] = 0
    /\ DueAtTick(g) \/ asked[g] # {}
    /\ running' = [running EXCEPT ![g] = IF commit[g] > base[g] THEN commit[g] ELSE 0]
    /\ owes' = [owes EXCEPT ![g] = @ \/ (~DueAtTick(g) /\ Repeats(g))]
    /\ asked' = [asked EXCEPT ![g] = IF DueAtTick(g) THEN @ ELSE {}]
    /\ UNCHANGED <<head, stored, commit, base, waits, released, gone, files, moved, fails,
                   bootVars>>

\* EndCheckpoint(g): the superblock names the checkpoint.  A state record above it is due.
\* Go: internal/models/logspace endCheckpoint; internal/runtime/replica Host.onCheckpoint.
EndCheckpoint(g) ==
    /\ running[g] > 0
    /\ base' = [base EXCEPT ![g] = running[g]]
    /\ running' = [running EXCEPT ![g] = 0]
    /\ owes' = [owes EXCEPT ![g] = TRUE]
    /\ UNCHANGED <<head, stored, commit, waits, gone, fails, bootVars>>
    /\ IF Bug("released_before_state_record")
       THEN /\ released' = [released EXCEPT ![g] = running[g]]
            /\ LookAt(files, [Known EXCEPT !.released[g] = running[g]])
       ELSE UNCHANGED <<released, files, moved, asked>>

\* FailCheckpoint(g): a checkpoint fails because the disk is full.  None is tried for a while,
\* unless the log asks.
\* Go: internal/models/logspace failCheckpoint; internal/runtime/replica Host.onCheckpoint.
FailCheckpoint(g) ==
    /\ running[g] > 0 /\ fails < MaxFail
    /\ fails' = fails + 1
    /\ running' = [running EXCEPT ![g] = 0]
    /\ waits' = [waits EXCEPT ![g] = TRUE]
    /\ UNCHANGED <<head, stored, commit, base, owes, released, gone, asked, files, moved,
                   bootVars>>

\* EndWait(g): that while is over.
\* Go: internal/models/logspace endWait; internal/runtime/replica Host.tickCheckpoints.
EndWait(g) ==
    /\ waits[g] /\ ~Bug("wait_counts_ops")
    /\ waits' = [waits EXCEPT ![g] = FALSE]
    /\ UNCHANGED <<head, stored, commit, base, running, owes, released, gone, asked, files,
                   moved, fails, bootVars>>

\* WriteState(g): the state record of g is appended, where no op may go, too.  From now on
\* the log may go up to the checkpoint.
\* Go: internal/models/logspace writeState; internal/runtime/replica Host.storeState, Storage.release.
WriteState(g) ==
    /\ Hosted(g) /\ owes[g] /\ StateFits(g)
    /\ booting' = (booting /\ g # Keeper)
    /\ owes' = [owes EXCEPT ![g] = FALSE]
    /\ released' = [released EXCEPT ![g] = base[g]]
    /\ UNCHANGED <<head, stored, commit, base, running, waits, gone, fails, boots>>
    /\ LookAt(Put(files, State(g)), [Known EXCEPT !.released[g] = base[g]])

\* Boot: the node begins again at its checkpoints, with what its log has.
\* Go: internal/models/logspace boot; internal/runtime/replica Open, NewHost; internal/broker Broker.reconcile.
Boot ==
    /\ boots < MaxBoot /\ boots' = boots + 1 /\ booting' = TRUE
    /\ head' = stored /\ commit' = base /\ owes' = [owes EXCEPT ![Keeper] = TRUE]
    /\ running' = [g \in Group |-> 0] /\ waits' = [g \in Group |-> FALSE]
    /\ asked' = [g \in Group |-> {}]
    /\ UNCHANGED <<stored, base, released, gone, files, moved, fails>>

Next ==
    \/ \E g \in Group : Prepare(g)
    \/ \E g \in Group : StoreHeld(g)
    \/ Refuse
    \/ \E g \in Group : Execute(g)
    \/ \E g \in Group : Tick(g)
    \/ \E g \in Group : EndCheckpoint(g)
    \/ \E g \in Group : FailCheckpoint(g)
    \/ \E g \in Group : EndWait(g)
    \/ \E g \in Group : WriteState(g)
    \/ Boot
Spec == Init /\ [][Next]_vars

\* What a live node keeps doing.  That requests wait when it is full is owed to nobody, nor is
\* a failure or a boot, nor a tick at which nothing can be done for what the log has asked for.
LivePrepare(g) == ~Full(g) /\ Prepare(g)
LiveTick(g) == /\ DueAtTick(g) \/ commit[g] > base[g] \/ (Repeats(g) /\ ~owes[g])
               /\ Tick(g)
LiveSpec ==
    /\ Spec /\ WF_vars(Refuse)
    /\ \A g \in Group :
         /\ WF_vars(LivePrepare(g)) /\ WF_vars(StoreHeld(g)) /\ WF_vars(Execute(g))
         /\ WF_vars(LiveTick(g)) /\ WF_vars(EndCheckpoint(g)) /\ WF_vars(EndWait(g))
         /\ WF_vars(WriteState(g))

-----------------------------------------------------------------------------
\* Whether a boot may ask for a group at all.
Wanted(g) == gone[g] => released[Keeper] < Removal

\* BodiesStay, R3, R17: the log has each op that no checkpoint covers; of a group that is
\* gone, each until the keeper's checkpoint covers the removal.  Mutant gone_too_early breaks it.
BodiesStay ==
    \A g \in Group : Wanted(g) => \A k \in base[g]+1..stored[g] : Has(files, Op(g, k))

\* LogKnown, R2, R17: a boot finds the whole log: in a state record, which has what went before
\* it, or in ops that are all there.  Mutant released_before_state_record breaks it.
LogKnown ==
    \A g \in Group : Wanted(g) =>
        Has(files, State(g)) \/ \A k \in 1..stored[g] : Has(files, Op(g, k))

\* ReserveKept, R17: the ops that the log needs fit into the files of ops, so that moving them
\* together frees space for the state record of a view change.  Mutant ops_in_reserve breaks it.
ReserveKept == NeededOps(files, Known) <= Files * Room

\* Progress, R17: every request that is offered is executed, because the log regains free space.
\* Mutants due_only_when_executed, asks_at_flushes_only, asks_at_files_only,
\* state_not_repeated, no_reserve_for_state, nothing_moved, moves_only_in_reserve,
\* asks_oldest_only, awaited_state_refused, wait_counts_ops, unhosted_asks_nobody,
\* gone_group_kept and gone_asks_nobody break it.
Done(g) == gone[g] \/ commit[g] = Commits(g)
Progress == \A g \in Group : ~Done(g) ~> Done(g)
=============================================================================
