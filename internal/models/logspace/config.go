package logspace

import "github.com/viewstamp/viewstamp/internal/models/scaffold"

// Bounds of [Config] that the compact state can hold. Digits of labels and canonical
// texts rely on all of them being below 10.
const (
	// GroupsMax is the most groups, OpMax the most requests of one.
	GroupsMax, OpMax = 2, 9
	// RoomMax is the most records of a file, FilesMax the most files that ops may take.
	RoomMax, FilesMax = 3, 4
	// FailMax is the most checkpoints that fail.
	FailMax = 9
	// BootMax is the most boots: the state record of each may go beyond the bound.
	BootMax = 2

	// moveFiles are those that only state records and what is moved may take.
	moveFiles = 4
)

// Config holds the constants of LogSpace.tla. Bounds are guards of the actions.
type Config struct {
	// Groups is the number of groups; the first is the keeper.
	Groups int
	// MaxOp are the requests that are offered to the keeper, OtherOp those to each other group.
	MaxOp, OtherOp int
	// Cut is how many ops of the second group, its last, never commit.
	Cut int
	// Creation is the keeper's op that creates the second group, Removal that which removes it; 0 if
	// none does.
	Creation, Removal int
	// Room is how many records a file has room for, Files how many files ops may take.
	Room, Files int
	// Every is how many ops lie between checkpoints, Half how many may lie above one.
	Every, Half int
	// Queue is how many requests of a group may wait until they become ops.
	Queue int
	// MaxFail is how many checkpoints come to nothing, MaxBoot how often the node boots.
	MaxFail, MaxBoot int
	// Bugs are the mutants switched on; none for the clean model.
	Bugs []Bug
}

// Validate says in one line what is wrong with the configuration, nil if nothing.
func (c Config) Validate() error {
	return scaffold.First("LogSpace",
		scaffold.In("Groups", c.Groups, 1, GroupsMax),
		scaffold.In("MaxOp", c.MaxOp, 0, OpMax),
		scaffold.In("OtherOp", c.OtherOp, 0, OpMax),
		scaffold.In("Cut", c.Cut, 0, c.OtherOp),
		scaffold.In("Creation", c.Creation, 0, OpMax*(c.Groups-1)),
		scaffold.In("Removal", c.Removal, 0, OpMax),
		scaffold.In("Room", c.Room, 1, RoomMax),
		scaffold.In("Files", c.Files, 2, FilesMax),
		scaffold.In("Half", c.Half, 1, OpMax),
		scaffold.In("Every", c.Every, 1, c.Half),
		scaffold.In("Queue", c.Queue, 1, OpMax),
		scaffold.In("MaxFail", c.MaxFail, 0, FailMax),
		scaffold.In("MaxBoot", c.MaxBoot, 0, BootMax),
		scaffold.Known(c.Bugs, Bugs()),
		scaffold.Refuse(c.Removal > 0 && c.Groups == 1,
			"Removal is %d with one group, expected 0", c.Removal),
		scaffold.Refuse(c.Removal > 0 && c.Creation+c.MaxBoot > 0,
			"Removal is %d with a creation or boots, expected 0", c.Removal),
	)
}
