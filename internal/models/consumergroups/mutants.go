package consumergroups

import "github.com/viewstamp/viewstamp/internal/models/scaffold"

// Bug is a deliberate defect of a replica: a mutant, which an invariant must catch.
type Bug string

// switches has a field for each mutant of ConsumerGroups.tla, in the order of
// ConsumerGroups!BugNames.
type switches struct {
	// ShareCountsDeparted (R5): partitions are dealt to all who have ever joined. Breaks
	// OneReader.
	ShareCountsDeparted bool
	// JoinsTwice (R5): who is a member and joins is one once more. Breaks MemberOnce.
	JoinsTwice bool
	// IDIsPlace (R5): an id is given again when a member has left. Breaks IDsOnce.
	IDIsPlace bool
	// JoinKeepsGeneration (R5): the partitions are dealt out in the old generation. Breaks
	// GenerationTells.
	JoinKeepsGeneration bool
	// LeaveKeepsGeneration (R5): the same when a member leaves. Breaks GenerationTells.
	LeaveKeepsGeneration bool
	// EndKeepsGeneration (R5): the same when a session ends. Breaks GenerationTells.
	EndKeepsGeneration bool
	// ChangeKeepsGeneration (R5): the same when the topic has other partitions. Breaks
	// GenerationTells.
	ChangeKeepsGeneration bool
	// GenerationIsSize (R5): a generation is the number of members. Breaks GenerationRises.
	GenerationIsSize bool
	// EvictionKeepsMember (R18): a client that was evicted stays a member. Breaks MembersLive.
	EvictionKeepsMember bool
	// LogoutKeepsMember (R18): so does one that has logged out. Breaks MembersLive.
	LogoutKeepsMember bool
	// RebindEndsMembership (R18): a client that comes back is a member no more. Breaks
	// EndsForAReason.
	RebindEndsMembership bool
	// LogoutOfOlderSession (R18): a late Logout ends a newer session. Breaks EndsForAReason.
	LogoutOfOlderSession bool
	// JoinWithoutSession (R18): a join executes though its session has ended. Breaks
	// MembersLive.
	JoinWithoutSession bool
	// MembersUnknownAtBoot (R17): after a restart no end of a session is noticed. Breaks
	// MembersLive.
	MembersUnknownAtBoot bool
	// GenerationNotInCheckpoint (R17): after a restart generations begin again. Breaks
	// GroupsEqual.
	GenerationNotInCheckpoint bool
	// OrderNotInCheckpoint (R17): after a restart members are in the order of their clients.
	// Breaks GroupsEqual.
	OrderNotInCheckpoint bool
	// PartitionMovesAtOnce (R5): a new deal begins no handover. Breaks HandoverAfterCommit.
	PartitionMovesAtOnce bool
	// ReleaseBeforeCommit (R5): a node releases uncommitted messages. Breaks HandoverAfterCommit.
	ReleaseBeforeCommit bool
	// OldOwnerPolls (R5): a member polls what it is handing over. Breaks HandoverAfterCommit.
	OldOwnerPolls bool
	// DepartedKeepsHandover (R5): a handover outlasts its member. Breaks HandoverFromMember.
	DepartedKeepsHandover bool
	// NewestGetsMost (R5): the larger shares go to the newest members. Breaks FewestMoves.
	NewestGetsMost bool
	// AbsentGetsPartitions (R5): the balance counts an absent member. Breaks FewestMoves.
	AbsentGetsPartitions bool
}

// Bugs returns all mutants, in the order of ConsumerGroups!BugNames.
func Bugs() []Bug { return scaffold.BugsOf[switches, Bug]() }
