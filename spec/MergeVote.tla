------------------------------ MODULE MergeVote ------------------------------
(* The meaning of one vote (DoViewChange), and the log that a set of votes decides:     *)
(* merge by log view, drop by nacks (R12), and an untrusted log never nacks (R15). This *)
(* module has only definitions. Merge and VSR use them in actions.                      *)
(*                                                                                      *)
(* A vote is [replica, log_view, headers, bodies, commit, trusted]. An entry is an op   *)
(* and the view that created it, which stands for its checksum. headers[i] is the view  *)
(* that created entry i. bodies[i] is the voter's knowledge of its body:                *)
(*   "stored"    The voter holds the body.                                              *)
(*   "hollow"    A trusted log adopted the header, and the body never arrived.          *)
(*   "doubtful"  The voter may once have held the body. An untrusted log adopted the    *)
(*               header, or an untrusted restart did not find the body.                 *)
(*   "faulty"    The voter held the body and knows that it lost it.                     *)
(*   "below"     The log starts above the op. The vote's commit number shows that the   *)
(*               op is committed, and the vote has no other information about it.       *)
(*   "gone"      The record and its header are lost, so the log ends below the op.      *)
(*               headers keeps the lost entry as a ghost.                               *)
(*   "detached"  The voter holds the prepare, but lost the record that placed it in     *)
(*               the log.                                                               *)
(*   "other"     The body of another entry is there (mutants only).                     *)
(*                                                                                      *)
(* For entry <<i, v>> of the canonical log, a vote proves the body, nacks it, or does   *)
(* neither (-). The voter's log view does not matter.                                   *)
(*                                                                                      *)
(*   the voter's log                          trusted      untrusted (R15)              *)
(*   same entry, "stored" or "detached"       proves       proves                       *)
(*   i is above its head                      nacks        -                            *)
(*   another entry at i, whatever its body    nacks        -                            *)
(*   same entry, "hollow"                     nacks        -                            *)
(*   same entry, "doubtful" or "faulty"       -            -                            *)
(*   i is not above its base ("below")        -            -                            *)
(*   a wiped replica without a current log    does not vote, but may abstain (R16)      *)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS N,      \* Replicas are 0..N-1; view v is led by v % N.
          Policy, \* What an acknowledgement promises: "persisted" (fsynced by a
                  \* replication quorum) or "replicated" (handed to its OS).
          Bugs    \* Deliberate defects, a subset of BugNames.
BugNames ==
  { "vote_forgets_hollow",        \* R12: a vote leaves out headers without a body
    "nack_faulty",                \* R12: a faulty slot is nacked
    "nack_in_doubt",              \* R12: a possibly acknowledged op is nacked
    "adopted_never_nacks",        \* R12: no adopted op is ever nacked
    "present_by_op",              \* R12: bodies are proved and fetched by op alone
    "present_top_only",           \* R12: only votes of the highest log view prove
    "longest_ignores_log_view",   \* R12: the canonical log is the longest of all
    "keep_superseded",            \* R12: what a longer, older log holds is appended
    "canonical_of_trusted_only",  \* R12: headers are taken from trusted votes only
    "drop_below_commit",          \* R12: the merged commit protects nothing
    "drop_without_nacks",         \* R12: an open op is dropped at once
    "nack_quorum_minus_one",      \* R12: one nack too few drops
    "no_last_resort",             \* R12: "replicated": all votes, no body: blocked
    "last_resort_when_persisted", \* R12: "persisted": all votes, no body: dropped
    "last_resort_ignores_faulty", \* R12: dropped though a quorum knows of its loss
    "redo_forgets_fetched",       \* R12: a body fetched after the votes proves nothing
    "merge_not_redone",           \* R12: a primary-elect ignores votes while it repairs
    "merge_kept_over_views",      \* R12: a merged log outlives its view
    "prepare_ok_of_any_view",     \* R12: a commit counts acknowledgements of old views
    "start_before_repair",        \* R13: a new primary starts without the bodies
    "start_with_rotten_body",     \* R13: it does not look again at what it had fetched
    "displaced_is_stored",        \* R13: a body that gave way to a fetched one still proves
    "cut_rotten_tail",            \* R14: a corrupt last record is cut as a torn tail
    "log_ends_below_rot",         \* R14: a log ends, untrusted, below a corrupt body
    "detached_ignored",           \* R14: no log goes on with a detached prepare
    "detached_of_any_view",       \* R14: it goes on with one of a superseded view
    "canonical_below_commit",     \* R14: it ends below what a damaged log has executed
    "untrusted_nacks",            \* R15: an untrusted log nacks
    "untrusted_counts",           \* R15: its vote makes up a quorum
    "lost_is_hollow",             \* R15: a body not found at boot never came
    "adoption_clears_doubt",      \* R15: an untrusted log may nack the ops that it adopts
    "restart_clears_doubt",       \* R15: a restart makes an untrusted log trusted
    "doubt_ends_below_base",      \* R15: what lay below an earlier base never came
    "hollow_outlives_restart",    \* R15: an untrusted log says that a body never came
    "adoption_keeps_doubt",       \* R15: a log stays untrusted after an adoption
    "doubtful_not_repaired",      \* R15: a possibly acknowledged op is never repaired
    "vote_before_quorum",         \* R16: a vote leaves before a quorum has left its view
    "wiped_votes",                \* R16: a wiped replica votes with its empty log
    "wiped_any_view",             \* R16: it adopts the log of any view
    "wiped_is_trusted",           \* R16: a wiped replica may nack the ops that it adopts
    "wiped_stays_silent",         \* R16: it never abstains
    "abstains_early" }            \* R16: it abstains before a quorum has entered the view
ASSUME N \in 1..7 /\ Policy \in {"persisted", "replicated"} /\ Bugs \subseteq BugNames

\* A wiped replica may abstain from a view change (R16).  A cfg switches it on.
Abstention == FALSE

Replicas == 0..N-1
Primary(v) == v % N
Bug(b) == b \in Bugs
Max(S) == CHOOSE x \in S : \A y \in S : y <= x
Min(S) == CHOOSE x \in S : \A y \in S : x <= y

-----------------------------------------------------------------------------
\* Quorums of n replicas.  Two replicas are special: both must store, and both must
\* vote, so that one nack proves that no quorum ever stored the op.
ReplicationQuorum(n) == IF n = 2 THEN 2 ELSE Min({3, (n + 1) \div 2})
ViewChangeQuorum(n) == IF n = 2 THEN 2 ELSE n - ReplicationQuorum(n) + 1
NackQuorum(n) == n - ReplicationQuorum(n) + 1
\* A view change quorum meets every replication quorum, a nack quorum leaves none.
ASSUME \A n \in 1..7 : /\ ReplicationQuorum(n) + ViewChangeQuorum(n) > n
                       /\ ReplicationQuorum(n) + NackQuorum(n) = n + 1
                       /\ {ReplicationQuorum(n), ViewChangeQuorum(n)} \subseteq 1..n
ASSUME /\ [n \in 1..7 |-> ReplicationQuorum(n)] = <<1, 2, 2, 2, 3, 3, 3>>
       /\ [n \in 1..7 |-> ViewChangeQuorum(n)] = <<1, 2, 2, 3, 3, 4, 5>>
       /\ [n \in 1..7 |-> NackQuorum(n)] = <<1, 1, 2, 3, 3, 4, 5>>

-----------------------------------------------------------------------------
\* One vote, one entry <<i, v>>.

HasHeader(m, i, v) == i <= Len(m.headers) /\ m.headers[i] = v /\ m.bodies[i] # "gone"
\* The head of the voter's log: what is detached or gone lies above it.
HeadOf(m) ==
  IF m.trusted THEN Len(m.headers)
  ELSE Cardinality({ i \in 1..Len(m.headers) : m.bodies[i] \notin {"gone", "detached"} })

\* The vote proves a body, for that very checksum; its log view does not matter.
\* Go: model/merge WhatVoteSays.
Proves(m, i, v) == /\ i <= Len(m.headers) /\ m.bodies[i] \in {"stored", "detached", "other"}
                   /\ m.headers[i] = v \/ Bug("present_by_op")

\* The vote nacks: no commit can have counted the voter's acknowledgement.
Nacks(m, i, v) ==
  /\ m.trusted \/ Bug("untrusted_nacks")
  /\ \/ ~HasHeader(m, i, v)
     \/ m.bodies[i] = "hollow" /\ ~Bug("adopted_never_nacks")
     \/ m.bodies[i] = "doubtful" /\ Bug("nack_in_doubt")
     \/ m.bodies[i] = "faulty" /\ Bug("nack_faulty")
KnowsLoss(m, i, v) == HasHeader(m, i, v) /\ m.bodies[i] = "faulty"

-----------------------------------------------------------------------------
\* A set D of votes, one of each voter.

\* Votes of untrusted logs give headers and bodies, but make up no quorum, unless
\* all replicas have voted.
HasQuorum(D) ==
  \/ LET counted == { m \in D : m.trusted \/ Bug("untrusted_counts") }
     IN Cardinality(counted) >= ViewChangeQuorum(N)
  \/ Cardinality(D) = N

\* Where each replica has lost another record, all logs are short and no op is lost.  So
\* a log of log view v goes on: with what a damaged log knows to be committed, if a lower
\* log view is left to it; then with each detached prepare of view v that comes next.  The
\* log of a view only grows, so that one was next in it.  R12, R14.
\* Go: model/merge Rules.continued; impl/vsr Votes.continued.
RECURSIVE Attached(_, _, _)
Attached(D, log, v) ==
  LET i    == Len(log) + 1
      next == { m.headers[i] : m \in { x \in D :
                  /\ i <= Len(x.headers) /\ x.bodies[i] = "detached"
                  /\ x.headers[i] = v \/ Bug("detached_of_any_view") } }
  IN IF next = {} \/ Bug("detached_ignored") THEN log
     ELSE Attached(D, Append(log, Min(next)), v)
Continued(D, log, v) ==
  LET ahead == { m \in D : /\ ~m.trusted /\ m.log_view < v
                           /\ m.commit \in Len(log)+1..Len(m.headers)
                           /\ IF log = <<>> THEN TRUE ELSE HasHeader(m, Len(log), log[Len(log)]) }
      most  == CHOOSE m \in ahead : \A x \in ahead : x.commit <= m.commit
  IN Attached(D, IF ahead = {} \/ Bug("canonical_below_commit") THEN log
                 ELSE SubSeq(most.headers, 1, most.commit), v)

\* The canonical headers: the longest log of the highest log view, trusted or not.
\* What two votes of one log view hold in common is equal, so there is no tie.
LexBelow(a, b) == a[1] < b[1] \/ (a[1] = b[1] /\ a[2] <= b[2])
NotAbove(a, b) ==
  LexBelow(<<a.log_view, HeadOf(a)>>, <<b.log_view, HeadOf(b)>>)
NotLonger(a, b) ==
  LexBelow(<<Len(a.headers), b.log_view>>, <<Len(b.headers), a.log_view>>)
Canonical(D) ==
  LET trusted == { m \in D : m.trusted }
      from == IF Bug("canonical_of_trusted_only") /\ trusted # {} THEN trusted ELSE D
      long == (CHOOSE m \in D : \A x \in D : NotLonger(x, m)).headers
      top  == CHOOSE m \in from : \A x \in from : NotAbove(x, m)
      best == IF Bug("longest_ignores_log_view") THEN long
              ELSE IF trusted = D THEN top.headers
              ELSE Continued(D, SubSeq(top.headers, 1, HeadOf(top)), top.log_view)
  IN IF Bug("keep_superseded") /\ Len(long) > Len(best)
     THEN best \o SubSeq(long, Len(best) + 1, Len(long)) ELSE best
MergedCommit(D) == Max({ m.commit : m \in D })

\* Whether dropping an op that nobody can prove is allowed once all have voted: what
\* "replicated" promises bears the loss of less than a replication quorum of copies,
\* but a quorum that knows of its loss is a loss to report.  Under "persisted" the
\* nack quorum is exact, and there is no last resort.
LastResort(rotten) == /\ \/ Policy = "replicated" /\ ~Bug("no_last_resort")
                         \/ Bug("last_resort_when_persisted")
                      /\ \/ rotten < ReplicationQuorum(N)
                         \/ Bug("last_resort_ignores_faulty")

\* A replica abstains with a blank vote, which proves nothing and nacks nothing.
Blank(m) == ~m.trusted /\ m.log_view = 0 /\ m.headers = <<>>

\* A blank vote may withhold the nack that an op needs, forever.  Once all have voted and
\* none has the body, the op is then dropped under either policy, unless a voter knows
\* that it lost the body.  A committed op would have had a second copy.
DroppedForAbstainer(D, rotten) ==
  Abstention /\ ~Bug("no_last_resort") /\ rotten = 0 /\ \E m \in D : Blank(m)

\* The fate of op i of the canonical log: "keep", "drop" or "open".  held: the ops of
\* it whose body the new primary holds by now, whatever its vote said.
\* Go: model/merge Evidence.Fate.
Fate(D, log, held, i) ==
  LET top    == { m \in D : \A x \in D : x.log_view <= m.log_view }
      heard  == IF Bug("present_top_only") THEN top ELSE D
      proofs == { m \in heard : Proves(m, i, log[i]) }
      nacks  == Cardinality({ m \in D : Nacks(m, i, log[i]) })
      rotten == Cardinality({ m \in D : KnowsLoss(m, i, log[i]) })
      enough == NackQuorum(N) - (IF Bug("nack_quorum_minus_one") THEN 1 ELSE 0)
  IN CASE i <= MergedCommit(D) /\ ~Bug("drop_below_commit") -> "keep"
       [] proofs # {} \/ (i \in held /\ ~Bug("redo_forgets_fetched")) -> "keep"
       [] nacks >= enough -> "drop"
       [] Cardinality(D) = N /\ LastResort(rotten) -> "drop"
       [] Cardinality(D) = N /\ DroppedForAbstainer(D, rotten) -> "drop"
       [] Bug("drop_without_nacks") -> "drop"
       [] OTHER -> "open"

\* How many ops of the canonical log stay: those below the first that is dropped.
KeptOps(D, log, held) ==
  LET dropped == { i \in 1..Len(log) : Fate(D, log, held, i) = "drop" }
  IN IF dropped = {} THEN Len(log) ELSE Min(dropped) - 1
OpenOps(D, held) ==
  LET log == Canonical(D)
  IN { i \in 1..KeptOps(D, log, held) : Fate(D, log, held, i) = "open" }

\* What D comes to:
\*   "AwaitingQuorum"  it decides nothing yet;
\*   "AwaitingRepair"  open ops wait: for a body from any live replica, or for the
\*                     votes that are missing;
\*   "Ready"           the log is decided;
\*   "Blocked"         all have voted and an op is still open: a person must decide.
\* Go: model/merge Decide.
Outcome(D, held) ==
  CASE ~HasQuorum(D) -> "AwaitingQuorum"
    [] OpenOps(D, held) = {} -> "Ready"
    [] Cardinality(D) = N -> "Blocked"
    [] OTHER -> "AwaitingRepair"
=============================================================================
