------------------------------- MODULE CoreState ------------------------------
(* The constants, variables and helpers of Core, which specifies the production core    *)
(* with all its features at once. CoreNormal, CoreSeal, CoreViewChange, CoreTransfer    *)
(* and CoreRecovery add the actions.                                                    *)
(*                                                                                      *)
(* A log is a sequence of [view, change]. A prepare's checksum covers its parent, so a  *)
(* prepare, or entry, is written as the whole log that ends with it. Its op is its      *)
(* length. A replica knows only the headers above its base; the rest of its log is a    *)
(* ghost.                                                                               *)
(*                                                                                      *)
(* Abstractions:                                                                        *)
(*  - msgs[v] summarizes the messages of view v. It only grows, except for the reads    *)
(*    that wait, and commit numbers of lost ops. That covers loss, delay, duplication   *)
(*    and reordering.                                                                   *)
(*  - A write takes two steps: one begins it, and one completes it. A restart may find  *)
(*    any write that has begun.                                                         *)
(*  - Timeouts, pre-votes, queues and windows only decide when a step is taken, so they *)
(*    are left out. So is the source of a repaired body, which its checksum identifies. *)
(*  - A replica that has crashed takes no step until it restarts.                       *)
(*  - A header carries its primary's commit number. Like that of any other message, it  *)
(*    is part of msgs[v].commit; see Settled.                                           *)
EXTENDS Naturals, Sequences, FiniteSets, CoreMutants, CoreSwitches

CONSTANTS N,           \* Replicas are 0..N-1, learners included.
          Founders,    \* The voters of epochs 0, 2, 4 and so on are 0..Founders-1.
          Leavers,     \* The voters of the other epochs are Leavers..N-1.
          Born,        \* The view in which the group begins: 0, or one of a later epoch.
          Replicated,  \* TRUE: an acknowledgement promises only that the OS has the op.
          Checkpoints, \* TRUE: replicas take checkpoints, and send suffixes of their logs.
          Faults,      \* The faults that may strike, a subset of FaultNames.
          MaxEpoch,    \* The last epoch.
          MaxView,     \* An epoch has MaxView + 1 views.
          MaxRequest,  \* Prepares in one behaviour.
          MaxRead,     \* Linearizable reads in one behaviour.
          MaxRestart,  \* Boots in one behaviour, without the first of each replica.
          MaxFault,    \* Faults in one behaviour.
          MaxVictim    \* Replicas that faults strike. A quorum may only lose caches.

\* If a cfg sets this to TRUE, a fault names the bodies that it can destroy, and excuses no other.
Exact == FALSE

\* What each fault can destroy. Without a fault, a replica keeps every completed write.
FaultNames ==
  { "log",      \* Corruption of the WAL: bodies, headers and the log view.
    "cache",    \* Loss of the page cache: prepares, and only if Replicated.
    "snapshot", \* Corruption of a snapshot: the checkpoint.
    "read",     \* A failed read: a body, until the next boot.
    "disk",     \* A replaced disk: everything.
    "copy" }    \* An old copy of the disk, which the replica notices: any later state.

ASSUME /\ N \in 1..7 /\ Founders \in 1..N /\ Leavers \in 0..N-1 /\ MaxEpoch \in Nat
       /\ Faults \subseteq FaultNames /\ Bugs \subseteq BugNames

VARIABLES rep,         \* The state of each replica; see NewReplica.
          msgs,        \* The messages of each view; see Silence.
          checkpoints, \* The entries at which some replica has had a checkpoint.
          committed,   \* Ghost: the longest log that a primary has committed; see Surviving.
          stale_read,  \* Ghost: a read has missed an op that was committed before it came.
          used         \* Counts towards the bounds.
vars == <<rep, msgs, checkpoints, committed, stale_read, used>>

Replicas == 0..N-1
Larger(a, b) == IF a > b THEN a ELSE b
Smaller(a, b) == IF a < b THEN a ELSE b

\* A change of view or log that is being written. kind is the action that completes it.
Idle == [kind |-> "", view |-> 0, log_view |-> 0, log |-> <<>>, commit |-> 0]

\* The empty log also stands for "no entry".
NewReplica ==
  [status |-> "",         \* "" before the first boot, and "blank" after the loss of the disk.
                          \* Otherwise "normal", "view_change" or "recovering".
   boot |-> 0,            \* The incarnation, if Seals. No two boots of a replica share one.
   view |-> 0,
   promised |-> 0,        \* The last view that the replica has acted in (R1).
   log_view |-> 0,
   log |-> <<>>,
   base |-> 0,            \* The op below the first header that the replica knows.
   tip |-> <<>>,          \* The log with the entries that are being appended.
   written |-> {},        \* The bodies whose write to this disk has ever begun.
   filling |-> {},        \* The repaired bodies that are being written.
   stored |-> {},         \* The readable bodies above the checkpoint.
   faulty |-> {},         \* The bodies of the log that were stored and are lost (R14).
   doubtful |-> {},       \* Other missing bodies that may have been acknowledged (R15).
   refused |-> {},        \* Committed bodies that found no space in this boot.
   detached |-> {},       \* Bodies that an untrusted boot found outside the log (R14).
   untrusted |-> FALSE,   \* The log may lack acknowledged ops (R15).
   intact |-> <<>>,       \* Ghost: <<what an untrusted replica held when last trusted>>.
   wiped |-> FALSE,       \* The disk was lost, and no log is adopted yet (R16).
   checkpoint |-> 0,
   commit_min |-> 0,
   commit_max |-> 0,
   executing |-> <<>>,    \* The entry that the state machine was given.
   fetching |-> <<>>,     \* The checkpoint that is being fetched.
   installing |-> <<>>,   \* The checkpoint that is being installed.
   pending |-> Idle,
   asked |-> {},          \* The boots that were asked whether they are still in this view.
   stayed |-> {},         \* The replicas that have answered the latest such question.
   voted |-> FALSE,
   merged |-> <<>>,       \* <<>>, or a primary-elect's <<[log, base, commit, open]>>.
   answers |-> {},        \* [view, op]: a primary got a probe of this boot after sending op.
   confirmations |-> {},  \* [from, view]: sent to this boot of a wiped replica or an old copy.
   abstained |-> 0,       \* The highest view in which this boot has abstained.
   faults |-> {},         \* The faults that no boot has accounted for yet.
   exposed |-> {},        \* Ghost, if Exact: the entries that a fault can have destroyed.
   struck |-> FALSE]      \* Ghost, unless Exact: a fault that can destroy any op has struck.

Silence ==
  [left |-> {},           \* The replicas that have announced the change to this view.
   boots |-> {},          \* [from, boot] of each such announcement, if Seals.
   sealed |-> FALSE,      \* A replica has told the others that they may vote.
   votes |-> {},
   logs |-> {},           \* The logs that were chosen for the view.
   starts |-> 0,          \* How often the view has started.
   tip |-> <<>>,          \* Its log, with every prepare that the primary has sent.
   commit |-> 0,          \* The highest commit number of a replica that is normal in it.
   acks |-> [r \in Replicas |-> 0], \* The highest op that each replica has acknowledged.
   reads |-> <<>>]        \* [index, confirmed, committed] of each read that waits.

-----------------------------------------------------------------------------
\* Epochs (R30). After epoch 0, the first view of an epoch has no primary. Its log is the
\* opening log, which ends with the change of voters.
Span == MaxView + 1
LastView == MaxEpoch * Span + MaxView
Views == 0..LastView
\* This is v - (v % Span), in a form that needs no nonlinear arithmetic of the solver.
First(v) == LET firsts == {0} \cup { u \in Span..v : u % Span = 0 }
            IN CHOOSE first \in firsts : \A u \in firsts : u <= first
Opens(v) == v > 0 /\ v = First(v)
\* A search alternates between two lists of voters. The proof holds for any list in each epoch.
HasFounders(first) == (first \div Span) % 2 = 0
VotersFrom(first) == IF HasFounders(first) THEN 0..Founders-1 ELSE Leavers..N-1
Voters(v) == VotersFrom(First(v))
Primary(v) ==
  IF HasFounders(First(v)) THEN (v - First(v)) % Founders
  ELSE Leavers + ((v - First(v)) % (N - Leavers))
Leads(r, v) == ~Opens(v) /\ r = Primary(v)

Rules == INSTANCE MergeVote WITH Policy <- "persisted", Bugs <- {}
ReplicationQuorum(v) == Rules!ReplicationQuorum(Cardinality(Voters(v)))
ViewChangeQuorum(v) ==
  IF Bug("core_one_quorum") THEN ReplicationQuorum(v)
  ELSE Rules!ViewChangeQuorum(Cardinality(Voters(v)))
NackQuorum(v) ==
  Rules!NackQuorum(Cardinality(Voters(v))) - (IF Bug("core_nack_quorum_minus_one") THEN 1 ELSE 0)

Prefix(log, op) == SubSeq(log, 1, Smaller(op, Len(log)))
Prefixes(log) == { Prefix(log, op) : op \in 0..Len(log) }
Has(log, e) == Prefix(log, Len(e)) = e
Above(log, op) == { Prefix(log, i) : i \in op+1..Len(log) }
Parent(e) == Prefix(e, Len(e) - 1)
ViewOf(e) == e[Len(e)].view
\* The view in which new voters begin if the log ends with a change, and otherwise 0.
ChangeOf(log) == IF log = <<>> THEN 0 ELSE log[Len(log)].change
Ends(log, v) == First(ChangeOf(log)) > First(v)
CommittedBy(v, op) == op = 0 \/ \E u \in 0..v : op <= msgs[u].commit
\* The header of op 9 says that op 7 is committed. That holds for the op 7 in its own hash chain,
\* which is the log of its view. A vote, a boot and a new primary rely on such headers.
CalledCommitted(e, v) == e = <<>> \/ \E u \in 0..v : Len(e) <= msgs[u].commit /\ Has(msgs[u].tip, e)
Settled(log, op, v) == op <= Len(log) /\ CalledCommitted(Prefix(log, op), v)
StartOf(v) == CHOOSE log \in msgs[v].logs : TRUE
\* A replica may still take ops for committed that a power loss has taken. A voter is then in a view
\* change, because the loss needs the votes of all. A learner can have any status.
MayBeMisled(r, R) ==
  /\ Replicated
  /\ \/ R.status = "view_change"
     \/ r \notin Voters(R.view) /\ \E v \in Views : v > R.log_view /\ msgs[v].left # {}
\* Such a replica is certain only of the ops that it has executed or installs. A vote also protects
\* those below its base.
Certain(R) ==
  LET handed == Larger(Len(R.executing), Len(R.installing))
      base == IF R.status = "view_change" THEN R.base ELSE 0
  IN Smaller(R.commit_max, Larger(Larger(base, R.commit_min), handed))
BootOf(r) == [from |-> r, boot |-> rep[r].boot]
NextBoot(R) == IF Seals THEN R.boot + 1 ELSE R.boot
\* The ops at which a log may begin.
Bases(low, high) == IF Checkpoints THEN low..high ELSE {0}

IsUp(R) == R.status \notin {"", "blank"}
IsIdle(R) == R.pending.kind = ""
ChangesLog(p) == p.kind \notin {"", "EnterViewChange"}
IsPrimary(r) == rep[r].status = "normal" /\ Leads(r, rep[r].view)
IsBackup(r) == rep[r].status = "normal" /\ ~Leads(r, rep[r].view)
Knows(R, e) == Len(e) > R.base /\ Has(R.log, e)

\* Repair completes the merged log of a primary-elect, or the log of a normal replica.
IsRepairing(R) == R.merged # <<>> \/ R.status = "normal"
UnderRepair(R) == IF R.merged # <<>> THEN R.merged[1] ELSE R

\* Replica r takes the state R, and the messages become net. A replica in status normal may
\* send its commit number at any time. That of a misled learner reaches no voter.
Put(r, R, net) ==
  /\ rep' = [rep EXCEPT ![r] = R]
  /\ msgs' = IF R.status # "normal" \/ MayBeMisled(r, R) THEN net
             ELSE [net EXCEPT ![R.view].commit = Larger(@, R.commit_max)]
Step(r, R, net) == Put(r, R, net) /\ UNCHANGED <<checkpoints, committed, stale_read, used>>
===============================================================================
