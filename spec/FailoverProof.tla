----------------------------- MODULE FailoverProof -----------------------------
(* For any number of replicas, and any lasting faults that leave a healthy       *)
(* quorum, the views stop changing and a primary can then commit. The proof      *)
(* covers the server's five rules, and each way in which the faults can begin.   *)
EXTENDS Failover, SetFacts, Integers

Scope == /\ N \in Nat \ {0, 1} /\ PreVote = TRUE /\ LaterViews = TRUE /\ Bugs = {}
         /\ Lag \in BOOLEAN /\ Split \in BOOLEAN /\ ~(Lag /\ Split)

\* The highest view when the faults begin.
First == IF Split THEN 1 ELSE 0

VARIABLE top \* The highest view.
HistoryInit == top = First
HistoryOfLeave(r) == top' = IF view[r] = top THEN top + 1 ELSE top

Shapes == /\ hears \in [Replicas -> SUBSET Replicas] /\ hung \in SUBSET Replicas
          /\ behind \in SUBSET Replicas /\ changing \in SUBSET Replicas
          /\ view \in [Replicas -> 0..N] /\ top \in First..N

QuorumsOverlap == Overlap(Replicas)
LargerSetsCountMore == Monotone(Replicas)
Axioms == QuorumsOverlap /\ LargerSetsCountMore

\* The centre of a healthy quorum.
Hub(h) == h \in Working /\ Cardinality(Around(h)) >= ViewChangeQuorum
Hubs == { h \in Replicas : Hub(h) }
Leader == Primary(top)
Started == top > First /\ view[Leader] = top /\ Leader \notin changing

\* The first view that x leads and that has no excuse to end; see ViewStaysPut.
Turn(x) == IF (Lag /\ x = 0) \/ (Split /\ x <= 1) THEN x + N ELSE x

Named == {"Hub", "Around", "Reaches", "CanCommit", "CanVote", "Voters", "CanStart", "Granting"}

--------------------------------------------------------------------------------
\* The invariant.

StaysHealthy == Healthy # {}

Roles ==
  /\ 0 \notin behind /\ (~Lag => behind = {})
  /\ \A r \in Replicas : /\ view[r] <= top /\ (r \in changing => view[r] > First)
                         /\ view[r] > First => r \in Working /\ r \notin behind

\* A quorum has left view 0, so no replica can collect the grants to leave it.
SplitHasQuorum ==
  Split => /\ view[1] >= 1
           /\ \E S \in SUBSET Replicas :
                Cardinality(S) >= ViewChangeQuorum /\ \A s \in S : view[s] >= 1

\* A replica is normal in the highest view only if it has heard that view start.
BackupsHeard ==
  \A r \in Replicas :
    top > First /\ view[r] = top /\ r \notin changing => Started /\ Reaches(Leader, r)

\* That view was started by replicas with which its primary can still work.
Elected ==
  Started => \E S \in SUBSET Replicas : /\ Cardinality(S) >= ViewChangeQuorum
                                        /\ \A s \in S : Exchanges(Leader, s) /\ view[s] = top

\* Each healthy quorum can hear of the highest view.
TopHeard ==
  \A h \in Hubs : top > First =>
    \E r, a \in Replicas : view[r] = top /\ a \in Around(h) /\ Reaches(r, a)

\* No replica passes the view of a healthy primary.
Capped == \A h \in Hubs : \A x \in Around(h) : top <= Turn(x)

Inductive == /\ Shapes /\ StaysHealthy /\ Roles /\ SplitHasQuorum /\ BackupsHeard /\ Elected
             /\ TopHeard /\ Capped

--------------------------------------------------------------------------------
\* Lemmas about healthy quorums.

IsHub == \A h \in Working : Cardinality(Around(h)) >= ViewChangeQuorum => Hub(h)
SomeHub == Hubs # {}
SelfReaches == \A a \in Replicas : Reaches(a, a)
Close == \A h \in Hubs : /\ h \in Around(h) /\ Around(h) \subseteq Working
                         /\ \A a, b \in Around(h) : Reaches(a, b)
Meets == \A h \in Hubs, S \in SUBSET Replicas :
           Cardinality(S) >= ViewChangeQuorum => \E a \in Around(h) : a \in S
Covers == \A h \in Hubs, S \in SUBSET Replicas :
            Around(h) \subseteq S => Cardinality(S) >= ViewChangeQuorum

\* A healthy quorum has two members, so one of them has its turn by view N.
EarlyTurn ==
  \A h \in Hubs : LET others == Around(h) \ {1}
                      two == Cardinality(others \cup {1}) >= 2
                  IN two /\ (two => others # {})

MayLeave(r) == TimedOut(r) /\ Cardinality(Granting(r)) >= ViewChangeQuorum
GrantsMeet ==
  \A h \in Hubs, r \in Replicas : Cardinality(Granting(r)) >= ViewChangeQuorum =>
    \E a \in Around(h) : Grants(a, r) /\ Counted(a, r)
NoneLeavesViewZero ==
  \A r \in Replicas : Split /\ Cardinality(Granting(r)) >= ViewChangeQuorum => view[r] >= 1

ElectedCommits == Started => CanCommit(Leader)
HealthyCommits ==
  \A h \in Hubs :
    top = First /\ First \in Around(h) /\ Around(h) \cap behind = {} => CanCommit(First)
HealthyVotes == \A h \in Hubs : \A a \in Around(h) : CanVote(a, top)
HealthyStarts == \A h \in Hubs : Leader \in Around(h) => CanStart(top)

\* No replica may leave the view of a healthy primary.
TurnLasts ==
  \A h \in Hubs : \A x \in Around(h), r \in Replicas : view[r] = Turn(x) => ~MayLeave(r)

\* The bound in Leave never stops a replica, so the rank below does not rest on it.
BoundUnused == \A r \in Replicas : MayLeave(r) => view[r] < N

--------------------------------------------------------------------------------
\* Lemmas which show that some action is enabled until a primary can commit.

AllGrant ==
  \A h \in Hubs : \A r \in Around(h) :
    (\A a \in Around(h) : Grants(a, r) /\ Counted(a, r)) =>
      Cardinality(Granting(r)) >= ViewChangeQuorum

\* The highest view has not started, and its StartViewChange messages have all arrived.
Pending == top > First /\ ~Started /\ \A r, s \in Replicas : ~ENABLED Join(r, s)
Gathered == \A h \in Hubs : Pending => \A a \in Around(h) : view[a] = top
\* With Start(Leader), the solver would not see that its set of voters is the one in Next.
StartsIfItCan == Pending /\ CanStart(top) => \E p \in Replicas : ENABLED Start(p)
ViewZeroEnds ==
  \A h \in Hubs : top = 0 /\ ~CanCommit(0) =>
    ENABLED Leave(h) \/ \E r \in behind : ENABLED CatchUp(r)
SplitViewEnds ==
  \A h \in Hubs : Split /\ top = 1 /\ ~CanCommit(1) => \E a \in Around(h) : ENABLED Leave(a)
LaterViewEnds == \A h \in Hubs : Pending /\ ~CanStart(top) => ENABLED Leave(h)
QuietServes == Serves

Lemmas == /\ IsHub /\ SomeHub /\ SelfReaches /\ Close /\ Meets /\ Covers /\ EarlyTurn /\ GrantsMeet
          /\ NoneLeavesViewZero /\ ElectedCommits /\ HealthyCommits /\ HealthyVotes /\ HealthyStarts
          /\ TurnLasts /\ BoundUnused /\ AllGrant /\ Gathered /\ StartsIfItCan /\ ViewZeroEnds
          /\ SplitViewEnds /\ LaterViewEnds /\ QuietServes
Safety == ViewStaysPut /\ Serves /\ BoundUnused

--------------------------------------------------------------------------------
\* No step leaves a settled state, so Settled then holds forever.
Settled == ~ENABLED Next /\ \E p \in Replicas : IsPrimary(p) /\ CanCommit(p)
Settles == Spec /\ WF_vars(Next) => <>Settled
Liveness == Settles

SettlesRank == [r \in Replicas |-> <<N - view[r], r \in changing, r \in behind>>]
SettlesDueNext == ENABLED Next

--------------------------------------------------------------------------------
\* What the proof of each conjunct and lemma uses.

ShapesUses == Roles
StaysHealthyUses == Shapes
RolesUses == Shapes
RolesUsesInLeave == NoneLeavesViewZero
SplitHasQuorumUses == Roles
BackupsHeardUses == Roles /\ SelfReaches
ElectedUses == Roles
ElectedUsesInStart == "Voters"
TopHeardUses == Roles
TopHeardUsesInLeave == Close /\ GrantsMeet
CappedUses == Roles
CappedUsesInLeave == TurnLasts
IsHubUses == "Hub"
SomeHubUses == StaysHealthy /\ IsHub
SelfReachesUses == "Reaches"
CloseUses == "Hub" /\ "Around" /\ "Reaches"
MeetsUses == QuorumsOverlap /\ "Hub" /\ "Around"
CoversUses == LargerSetsCountMore /\ "Hub" /\ "Around"
EarlyTurnUses == LargerSetsCountMore /\ "Hub" /\ "Around"
GrantsMeetUses == Meets /\ "Granting"
NoneLeavesViewZeroUses == QuorumsOverlap /\ SplitHasQuorum /\ "Granting"
ElectedCommitsUses == LargerSetsCountMore /\ Roles /\ Elected /\ "CanCommit"
HealthyCommitsUses == Roles /\ SplitHasQuorum /\ Close /\ Covers /\ "CanCommit"
HealthyVotesUses == Roles /\ Close /\ Covers /\ "CanVote"
HealthyStartsUses == Roles /\ Close /\ Covers /\ HealthyVotes /\ "CanStart" /\ "Voters"
TurnLastsUses ==
  /\ Roles /\ Capped /\ Close /\ GrantsMeet /\ BackupsHeard /\ ElectedCommits /\ HealthyCommits
  /\ HealthyStarts
BoundUnusedUses == Roles /\ SomeHub /\ Close /\ Capped /\ EarlyTurn /\ TurnLasts
AllGrantUses == Close /\ Covers /\ "Granting"
GatheredUses == Roles /\ Close /\ TopHeard /\ BackupsHeard
StartsIfItCanUses ==
  /\ Roles /\ BackupsHeard /\ SomeHub /\ Close /\ Gathered /\ Meets /\ LargerSetsCountMore
  /\ "CanStart" /\ "Voters"
ViewZeroEndsUses == Roles /\ Close /\ HealthyCommits /\ AllGrant
SplitViewEndsUses == Roles /\ SplitHasQuorum /\ Close /\ Meets /\ HealthyCommits /\ AllGrant
LaterViewEndsUses == Roles /\ Close /\ BackupsHeard /\ BoundUnused /\ Gathered /\ AllGrant
QuietServesUses ==
  /\ Roles /\ SplitHasQuorum /\ SomeHub /\ Close /\ ElectedCommits /\ StartsIfItCan /\ ViewZeroEnds
  /\ SplitViewEnds /\ LaterViewEnds
ServesUses == QuietServes
ViewStaysPutUses == Roles /\ Capped /\ IsHub /\ "Around"
SettlesUses == Roles /\ QuietServes

TurnLastsDefinedUses == Close
ViewZeroEndsDefinedUses == Shapes
SplitViewEndsDefinedUses == Close
LaterViewEndsDefinedUses == Shapes
StartDefinedUses == "Voters"
StartsIfItCanDefinedUses == "Voters"
QuietServesDefinedUses == "Voters"
ServesDefinedUses == "Voters"
SettlesDefinedUses == "Voters"
ViewStaysPutDefinedUses == "Around"
================================================================================
