------------------------------ MODULE MemberList ------------------------------
(* Which member list a node holds, and which directory has a member's place (R31, R32).  *)
(* An operator's mistake can put a second installation beside the first, with the same   *)
(* name and key, or start a copy of a member's configuration. The rules:                 *)
(*  - The log orders the versions of the list, and gives the cluster a random identity.  *)
(*  - A node adopts a newer list only from a peer that it recognizes: by the identity,   *)
(*    or else by the directories that the two have recorded.                             *)
(*  - A directory that has met a quorum may hold a log. It takes an identity only from   *)
(*    a peer that it has met, or that has met one of the same founders.                  *)
(*  - A node without peers adopts a newer list only if it has that identity, or if the   *)
(*    peer has recorded its directory. That directory has then gone back in time.        *)
(*  - A blank directory that is no founder's believes a list only if enough of its       *)
(*    voters run to recover from.                                                        *)
(*  - A node records a directory only if that answers at its member's address.           *)
(*  - A cluster of one node is not founded while a stranger expects a member there.      *)
(*  - A learner is promoted when it holds the newest list. The old voters retire when a  *)
(*    quorum of the new ones hold it.                                                    *)
(*  - On a replaced disk, a group is new if it was created after the log that the node   *)
(*    has adopted and executed.                                                          *)
(*                                                                                       *)
(* Abstractions:                                                                         *)
(*  - Each node number has one address, and an installation uses a number only once.     *)
(*  - Directories are numbered in the order of their formatting. A replacement's         *)
(*    generation is its number; Roster.tla shows how it gets a higher one.               *)
(*  - A change takes one step, and at most one earlier epoch is unretired.               *)
(*    Membership.tla has the groups' part in it.                                         *)
(*                                                                                       *)
(* Assumptions, which are guards of Reinstall, Reformat and Found:                       *)
(*  - A leftover machine has met every member of its list, and is no quorum by itself.   *)
(*  - A stranger that expects a member at an address dials it within the founding pause. *)
(* A reverted directory commits nothing, because its peers dial it within that pause too.*)
EXTENDS Naturals, FiniteSets

CONSTANTS NodeCount, FounderCount, MaxDirectory, MaxVersion, MaxGroup,
          Reinstalls,  \* The operator may install the cluster a second time.
          Copies,      \* It may start an empty directory away from its member's address.
          Losses,      \* A disk may be lost.
          Staggered,   \* The founders have not met at first.
          Vouches,     \* A handshake names the founders that a node has met (after 0.4.0).
          Reverts,     \* The only founder may be put back to a snapshot of its time alone.
          Bugs         \* Deliberate defects.
BugNames ==
    { "adopts_any_list",        \* R31: a node adopts any list of a higher version
      "believes_lone_machine",  \* R31: a blank directory believes any node that lists it
      "names_used_directory",   \* R31: a directory with a log takes a stranger's identity
      "founds_when_claimed",    \* R31: a cluster of one node ignores strangers
      "records_any_dialer",     \* R32: a node records a directory that has only dialed it
      "promotes_absent_node",   \* R30: a learner is promoted before it has started
      "retires_before_quorum",  \* R30: the old voters leave before the new ones know of it
      "rejoins_unexecuted",     \* R16: a replacement rejoins before it has executed its log
      "lone_node_keeps_list",   \* R31: a node without peers adopts no list
      "ignores_common_founder" } \* R31: a founder that both nodes have met shows nothing
ASSUME /\ {NodeCount, FounderCount, MaxDirectory, MaxVersion, MaxGroup} \subseteq Nat
       /\ FounderCount \in 1..NodeCount
       /\ {Reinstalls, Copies, Losses, Staggered, Vouches, Reverts} \subseteq BOOLEAN
       /\ Bugs \subseteq BugNames

VARIABLES
  current,    \* The installation that the operator works on: 1 or 2. It is also its identity.
  lists,      \* Of each installation and version: the committed list.
  newest,     \* Of each installation: the last committed version.
  founded,    \* Has the current installation once that has an identity.
  at,         \* Of each node number: the directory that answers at its address, or 0.
  formatted,  \* The number of directories.
  lost,       \* The directories that are gone.
  replacing,  \* The directories that were formatted as replacements, or have joined.
  node,       \* Of each directory: its node number.
  source,     \* Of each directory: the installation whose list it has stored,
  version,    \* and that list's version.
  named,      \* The directories whose list has the identity.
  known,      \* Of each directory and node number: the directory that it has recorded, or 0.
  claimed,    \* The directories of a cluster of one node that a stranger has dialed.
  lastGroup,  \* The highest group that the log has created.
  executed,   \* Of each directory: the highest group that it hosts.
  adopted,    \* Of each replacement: lastGroup when it adopted the log, or Unknown.
  upTo,       \* Of each replacement: the groups above this one are new to it.
  meant       \* Ghost. Of each directory: the installation for which it was formatted.
logVars == <<current, lists, newest, founded>>
diskVars == <<at, formatted, lost, replacing, node, meant>>
listVars == <<source, version, named>>
groupVars == <<lastGroup, executed, adopted, upTo>>
vars == <<logVars, diskVars, listVars, known, claimed, groupVars>>

Bug(b) == b \in Bugs
Nodes == 0..(NodeCount - 1)
Founders == 0..(FounderCount - 1)
Directories == 1..MaxDirectory
Unknown == MaxGroup + 1
Min(a, b) == IF a < b THEN a ELSE b
Quorum(voters) == Cardinality(voters) \div 2 + 1

\* A list has the voters of the target epoch, and those of the unretired epoch before it.
FirstList == [members |-> Founders, old |-> {}, voters |-> Founders]
List(d) == lists[source[d]][version[d]]
Newest == lists[current][newest[current]]
Identity(d) == IF d \in named THEN source[d] ELSE 0

\* A directory whose list lacks its node has been removed, and its process has stopped.
Runs(d) == d \in 1..formatted /\ d \notin lost /\ node[d] \in List(d).members
AtAddress(d) == Runs(d) /\ at[node[d]] = d
Dials(d, e) == d # e /\ Runs(d) /\ AtAddress(e) /\ node[e] \in List(d).members \ {node[d]}
HasMet(d) == \A n \in List(d).members \ {node[d]} : known[d][n] # 0
Answering(d) ==
    {node[d]} \cup { n \in List(d).members : known[d][n] # 0 /\ AtAddress(known[d][n]) }

Init ==
    /\ current = 1 /\ founded = {} /\ newest = [i \in 1..2 |-> 0]
    /\ lists = [i \in 1..2 |-> [v \in 0..MaxVersion |-> FirstList]]
    /\ at = [n \in Nodes |-> IF n \in Founders THEN n + 1 ELSE 0]
    /\ formatted = FounderCount /\ lost = {} /\ replacing = {} /\ named = {} /\ claimed = {}
    /\ node = [d \in Directories |-> IF d <= FounderCount THEN d - 1 ELSE 0]
    /\ meant = [d \in Directories |-> 1] /\ source = [d \in Directories |-> 1]
    /\ version = [d \in Directories |-> 0]
    /\ known = [d \in Directories |-> [n \in Nodes |->
                   IF d <= FounderCount /\ n \in Founders \ {d - 1} /\ ~Staggered
                   THEN n + 1 ELSE 0]]
    /\ lastGroup = 0 /\ executed = [d \in Directories |-> 0]
    /\ adopted = [d \in Directories |-> Unknown] /\ upTo = [d \in Directories |-> Unknown]

-----------------------------------------------------------------------------
\* The handshake.

Supersedes(e, d) ==
    IF d \in named THEN Identity(e) = Identity(d) /\ version[e] > version[d]
    ELSE version[e] > version[d] \/ (version[e] = version[d] /\ e \in named)
Contradict(d, e) == Identity(d) # Identity(e) /\ ~Supersedes(d, e) /\ ~Supersedes(e, d)

Generation(d) == IF d \in replacing THEN d ELSE 0
Claims(d) == d \in replacing /\ \A n \in Nodes : known[d][n] = 0
RosterAdmits(d, e) ==
    LET k == known[d][node[e]] IN k \in {0, e} \/ Claims(e) \/ Generation(e) > Generation(k)

\* Enough voters of e's list answer e for a blank directory of node n to recover from.
Backed(e, n) ==
    \/ Bug("believes_lone_machine")
    \/ \E voters \in {List(e).voters, List(e).old} :
          LET others == voters \ {n}
          IN /\ others # {}
             /\ Cardinality(Answering(e) \cap others) >= Min(Quorum(voters), Cardinality(others))

HasMetQuorum(d) ==
    LET met == { n \in List(d).members : known[d][n] # 0 }
    IN met # {} /\ Cardinality(met) + 1 >= Quorum(List(d).members)
Recorded(d, n) == IF n = node[d] THEN d ELSE known[d][n]
\* A node of any cluster admits a replacement, so only a founder's directory ties two nodes.
ShareFounder(d, e) ==
    /\ Vouches /\ ~Bug("ignores_common_founder")
    /\ \E n \in Nodes : Recorded(d, n) = Recorded(e, n) /\ Recorded(d, n) \notin {0} \cup replacing
MayTakeIdentity(d, e) ==
    e \in named /\ d \notin named /\ HasMetQuorum(d) =>
        ShareFounder(d, e) \/ Bug("names_used_directory")

Recognizes(d, e) ==
    /\ ~Contradict(d, e)
    /\ \/ {d, e} \subseteq named
       \/ known[d][node[e]] = e
       \/ /\ RosterAdmits(d, e) /\ RosterAdmits(e, d)
          /\ MayTakeIdentity(d, e) /\ MayTakeIdentity(e, d)
          /\ {node[d], node[e]} \subseteq List(IF Supersedes(e, d) THEN e ELSE d).members
          /\ Supersedes(e, d) /\ d \in replacing => Backed(e, node[d])

Welcomes(e, d) == known[e][node[d]] = d /\ Recognizes(e, d)

IsAlone(d) == Cardinality(List(d).members) = 1
IsFounding(d) == IsAlone(d) /\ version[d] = 0 /\ d \notin named
MayAdopt(d, e) ==
    IsAlone(d) => (d \in named \/ known[e][node[d]] = d) /\ ~Bug("lone_node_keeps_list")

\* Meet: directory d takes its part in a handshake with directory e. It records e only after
\* it has dialed e, and e has either dialed it too or welcomed it.
\* Go: internal/models/memberlist Meet; internal/runtime/admission Gate.Admit.
Meet(d, e) ==
    LET believes == Recognizes(d, e) \/ Bug("adopts_any_list")
        adopts   == believes /\ Supersedes(e, d) /\ MayAdopt(d, e)
        holder   == IF adopts THEN e ELSE d
        records  == /\ believes /\ {node[d], node[e]} \subseteq List(holder).members
                    /\ RosterAdmits(d, e) /\ RosterAdmits(e, d)
                    /\ \/ AtAddress(e) /\ (Dials(e, d) \/ Welcomes(e, d))
                       \/ Bug("records_any_dialer")
    IN /\ Dials(d, e) \/ Dials(e, d)
       /\ source' = [source EXCEPT ![d] = source[holder]]
       /\ version' = [version EXCEPT ![d] = version[holder]]
       /\ named' = IF holder \in named THEN named \cup {d} ELSE named
       /\ known' = IF records THEN [known EXCEPT ![d][node[e]] = e] ELSE known
       /\ claimed' = IF ~believes /\ IsFounding(d) THEN claimed \cup {d} ELSE claimed
       /\ <<listVars, known, claimed>>' # <<listVars, known, claimed>>
       /\ UNCHANGED <<logVars, diskVars, groupVars>>

-----------------------------------------------------------------------------
\* The log of the first group.

HoldsNewest(d) == source[d] = current /\ version[d] = newest[current]
Leads(d) ==
    /\ AtAddress(d) /\ meant[d] = current /\ HoldsNewest(d) /\ node[d] \in Newest.voters
    /\ d \in named <=> current \in founded
    /\ Cardinality(Answering(d) \cap Newest.voters) >= Quorum(Newest.voters)
\* The first installation may be of an earlier release, and so change without an identity.
Serves == current = 1 \/ current \in founded

\* Found: the cluster agrees on its identity.
\* Go: internal/models/memberlist found; internal/runtime/groups Node.ProposeFounding.
Found(d) ==
    /\ Leads(d) /\ current \notin founded
    /\ IsFounding(d) => /\ (\E e \in Directories : Dials(e, d)) => d \in claimed
                        /\ d \notin claimed \/ Bug("founds_when_claimed")
    /\ founded' = founded \cup {current} /\ named' = named \cup {d}
    /\ UNCHANGED <<current, lists, newest, diskVars, source, version, known, claimed, groupVars>>

Commit(d, list) ==
    /\ Leads(d) /\ Serves /\ newest[current] < MaxVersion
    /\ newest' = [newest EXCEPT ![current] = @ + 1]
    /\ lists' = [lists EXCEPT ![current][newest[current] + 1] = list]
    /\ version' = [version EXCEPT ![d] = @ + 1]
    /\ UNCHANGED <<current, founded, diskVars, source, named, known, claimed, groupVars>>

\* Add: the next node number becomes a learner.
\* Go: internal/models/memberlist change; internal/members List.Add.
Add(d) ==
    LET n == Cardinality(Newest.members)
    IN /\ n \in Nodes /\ \A v \in 0..newest[current] : n \notin lists[current][v].members
       /\ Commit(d, [Newest EXCEPT !.members = @ \cup {n}])

\* Promote: a learner that has caught up becomes a voter.
\* Go: internal/models/memberlist change; internal/members List.Promote.
Promote(d, n) ==
    /\ Newest.old = {} /\ n \in Newest.members \ Newest.voters
    /\ (AtAddress(d) /\ n \in Answering(d) /\ HoldsNewest(at[n])) \/ Bug("promotes_absent_node")
    /\ Commit(d, [Newest EXCEPT !.old = Newest.voters, !.voters = @ \cup {n}])

\* Remove: a voter begins to leave.
\* Go: internal/models/memberlist change; internal/members List.Remove.
Remove(d, n) ==
    /\ Newest.old = {} /\ n \in Newest.voters /\ Newest.voters # {n}
    /\ Commit(d, [Newest EXCEPT !.old = Newest.voters, !.voters = @ \ {n}])

\* Retire: the earlier epoch is dropped, with the nodes that only it needed.
\* Go: internal/models/memberlist change; internal/members List.Retire.
Retire(d) ==
    /\ Newest.old # {}
    /\ \/ Cardinality({ n \in Newest.voters : at[n] # 0 /\ HoldsNewest(at[n]) })
              >= Quorum(Newest.voters)
       \/ Bug("retires_before_quorum")
    /\ Commit(d, [Newest EXCEPT !.old = {}, !.members = @ \ (Newest.old \ Newest.voters)])

-----------------------------------------------------------------------------
\* The operator.

\* The next directory is formatted as a replacement for node n. It runs elsewhere if another
\* directory answers at that node's address, as with a copy of a member's configuration.
FormatBlank(n) ==
    LET d == formatted + 1
    IN /\ Serves /\ d <= MaxDirectory /\ formatted' = d /\ replacing' = replacing \cup {d}
       /\ at[n] = 0 \/ Copies
       /\ node' = [node EXCEPT ![d] = n] /\ meant' = [meant EXCEPT ![d] = current]
       /\ at' = IF at[n] = 0 THEN [at EXCEPT ![n] = d] ELSE at
       /\ UNCHANGED <<logVars, lost, known, claimed, groupVars>>

\* Join: an empty directory for node n takes the list of the directory e that it has asked.
\* Go: internal/models/memberlist join; internal/runtime/admission ListToJoin.
Join(e, n) ==
    /\ Runs(e) /\ n \in List(e).members \ {node[e]} /\ Backed(e, n) /\ FormatBlank(n)
    /\ source' = [source EXCEPT ![formatted + 1] = source[e]]
    /\ version' = [version EXCEPT ![formatted + 1] = version[e]]
    /\ named' = IF e \in named THEN named \cup {formatted + 1} ELSE named

\* Replace: a founder that has lost its disk is formatted as a replacement.
\* Go: internal/models/memberlist Step; internal/runtime/process Format.
Replace(n) ==
    /\ n \in Founders /\ FounderCount > 1 /\ at[n] = 0 /\ FormatBlank(n)
    /\ source' = [source EXCEPT ![formatted + 1] = current] /\ UNCHANGED <<version, named>>

\* Lose: one disk of the installation is lost.
\* Go: internal/models/memberlist Step.
Lose(d) ==
    /\ Losses /\ AtAddress(d) /\ meant[d] = current /\ \A e \in lost : meant[e] # current
    /\ lost' = lost \cup {d} /\ at' = [at EXCEPT ![node[d]] = 0]
    /\ UNCHANGED <<logVars, formatted, replacing, node, meant, listVars, known, claimed, groupVars>>

\* Revert: the only founder's directory is put back to a snapshot from before its cluster grew.
\* The snapshot can have the identity only if all later directories have it. A second step goes
\* back further, to the time before the founding.
\* Go: internal/models/memberlist Step.
Revert(d) ==
    /\ Reverts /\ FounderCount = 1 /\ AtAddress(d) /\ d \notin replacing
    /\ version[d] > 0 \/ d \in named
    /\ named' = IF version[d] > 0 /\ named = 1..formatted THEN named ELSE named \ {d}
    /\ version' = [version EXCEPT ![d] = 0]
    /\ known' = [known EXCEPT ![d] = [n \in Nodes |-> 0]]
    /\ UNCHANGED <<logVars, diskVars, source, claimed, groupVars>>

\* The founders of a second installation take their addresses. Some directories stay.
Install(staying) ==
    LET new == (formatted + 1)..(formatted + FounderCount)
    IN /\ Reinstalls /\ current = 1 /\ current' = 2 /\ new \subseteq Directories
       /\ \A d \in staying : HasMet(d)
       /\ formatted' = formatted + FounderCount /\ lost' = (1..formatted) \ staying
       /\ node' = [d \in Directories |-> IF d \in new THEN d - formatted - 1 ELSE node[d]]
       /\ meant' = [d \in Directories |-> IF d \in new THEN 2 ELSE meant[d]]
       /\ source' = [d \in Directories |-> IF d \in new THEN 2 ELSE source[d]]
       /\ at' = [n \in Nodes |-> IF n \in Founders THEN formatted + 1 + n
                                 ELSE IF at[n] \in staying THEN at[n] ELSE 0]
       \* What the erased directories held no longer matters.
       /\ version' = [d \in Directories |-> IF d \in staying THEN version[d] ELSE 0]
       /\ known' = [d \in Directories |-> IF d \in staying THEN known[d] ELSE [n \in Nodes |-> 0]]
       /\ named' = named \cap staying /\ founded' = {}
       /\ UNCHANGED <<lists, newest, replacing, claimed, groupVars>>

\* Reinstall: the cluster is installed again, and the machine with directory d is overlooked.
\* Go: internal/models/memberlist install; internal/runtime/process Format.
Reinstall(d) ==
    /\ Runs(d) /\ Install({d})
    /\ \A voters \in {List(d).voters, List(d).old} : node[d] \in voters => Cardinality(voters) > 2

\* Reformat: the only founder loses its disk, and is formatted as at its installation.
\* Go: internal/models/memberlist install; internal/runtime/process Format.
Reformat ==
    LET peers == { d \in Directories : Runs(d) /\ node[d] # 0 }
    IN /\ FounderCount = 1 /\ peers # {} /\ \A d \in peers : 0 \in List(d).members
       /\ Install(peers)

-----------------------------------------------------------------------------
\* The groups of a replaced disk.

Unchanged == UNCHANGED <<logVars, diskVars, listVars, known, claimed>>

\* CreateGroup: the log creates the next group.
\* Go: internal/models/memberlist groupStep.
CreateGroup ==
    /\ lastGroup < MaxGroup /\ lastGroup' = lastGroup + 1
    /\ Unchanged /\ UNCHANGED <<executed, adopted, upTo>>

\* AdoptLog: a replacement that has met a peer adopts the log of a current view.
\* Go: internal/models/memberlist groupStep; internal/runtime/groups Replaced.Restored.
AdoptLog(d) ==
    /\ MaxGroup > 0 /\ AtAddress(d) /\ d \in replacing /\ ~Claims(d) /\ adopted[d] = Unknown
    /\ adopted' = [adopted EXCEPT ![d] = lastGroup]
    /\ Unchanged /\ UNCHANGED <<lastGroup, executed, upTo>>

\* Execute: a node executes the creation of the next group, and hosts it.
\* Go: internal/models/memberlist groupStep.
Execute(d) ==
    /\ AtAddress(d) /\ executed[d] < lastGroup /\ (d \in replacing => adopted[d] # Unknown)
    /\ executed' = [executed EXCEPT ![d] = @ + 1]
    /\ Unchanged /\ UNCHANGED <<lastGroup, adopted, upTo>>

\* Rejoin: a replacement records that all later groups are new to it.
\* Go: internal/models/memberlist groupStep; internal/runtime/groups Node.Rejoin.
Rejoin(d) ==
    /\ AtAddress(d) /\ adopted[d] # Unknown /\ upTo[d] = Unknown
    /\ executed[d] >= adopted[d] \/ Bug("rejoins_unexecuted")
    /\ upTo' = [upTo EXCEPT ![d] = executed[d]]
    /\ Unchanged /\ UNCHANGED <<lastGroup, executed, adopted>>

Next ==
    \/ \E d \in Directories, e \in Directories : Meet(d, e)
    \/ \E d \in Directories : Found(d)
    \/ \E d \in Directories : Add(d)
    \/ \E d \in Directories, n \in Nodes : Promote(d, n)
    \/ \E d \in Directories, n \in Nodes : Remove(d, n)
    \/ \E d \in Directories : Retire(d)
    \/ \E e \in Directories, n \in Nodes : Join(e, n)
    \/ \E n \in Nodes : Replace(n)
    \/ \E d \in Directories : Lose(d)
    \/ \E d \in Directories : Revert(d)
    \/ \E d \in Directories : Reinstall(d)
    \/ Reformat
    \/ CreateGroup
    \/ \E d \in Directories : AdoptLog(d)
    \/ \E d \in Directories : Execute(d)
    \/ \E d \in Directories : Rejoin(d)
Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* OwnList, R31: a directory holds no list of another installation.
\* Mutants adopts_any_list, believes_lone_machine and names_used_directory break it.
OwnList == \A d \in 1..formatted : version[d] > 0 \/ d \in named => source[d] = meant[d]

\* NoSecondCluster, R31: no cluster of one node serves where another expects a member.
\* Mutant founds_when_claimed breaks it.
NoSecondCluster ==
    FounderCount = 1 /\ 2 \in founded =>
        \A d \in Directories : Runs(d) /\ meant[d] = 1 => 0 \notin List(d).members

\* PlaceKept, R32: no node records another directory than the one at a member's address,
\* unless that other one is gone. Mutant records_any_dialer breaks it.
PlaceKept ==
    \A d \in 1..formatted, n \in Nodes :
        meant[d] = current => known[d][n] \in {0, at[n]} \cup lost

Settled == \A d, e \in Directories : ~ENABLED Meet(d, e)

\* NoStaleServer, R31: when the handshakes have ended, no node is a cluster of its own while
\* a peer that has met it dials it with a newer list. Mutant lone_node_keeps_list breaks it.
NoStaleServer ==
    (\E d, e \in Directories :
        IsAlone(d) /\ Dials(e, d) /\ known[e][node[d]] = d /\ version[e] > version[d]) => ~Settled

\* FoundersConnect, R31: when the handshakes have ended, any two founders that run have
\* admitted each other, whoever else is down. Mutant ignores_common_founder breaks it.
FoundersConnect ==
    (\E d, e \in Directories \ replacing :
        meant[d] = meant[e] /\ Dials(d, e) /\ Dials(e, d) /\ known[d][node[e]] # e) => ~Settled

Held(n, v) == \E d \in 1..formatted : node[d] = n /\ source[d] = current /\ version[d] >= v

\* VotersExist, R30: each voter has had a directory.
\* Mutant promotes_absent_node breaks it.
VotersExist == \A n \in Newest.voters : Held(n, 0)

\* VotersKnow, R30: once the old voters have left, a quorum of the new ones has stored the
\* list that made them voters. Mutant retires_before_quorum breaks it.
VotersKnow ==
    \A v \in 1..newest[current] :
        LET list == lists[current][v - 1]
        IN list.old # {} /\ lists[current][v].old = {} =>
               Cardinality({ n \in list.voters : Held(n, v - 1) }) >= Quorum(list.voters)

\* NewGroupsAreNew, R16: a group that a lost disk has hosted is not new to its replacement.
\* Mutant rejoins_unexecuted breaks it.
NewGroupsAreNew ==
    \A d \in replacing, e \in lost : node[e] = node[d] /\ e < d => executed[e] <= upTo[d]
=============================================================================
