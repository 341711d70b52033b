package journal

import (
	"fmt"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

// Bounds of [Config] that the compact state can hold.
const (
	// OpMax is the highest op.
	OpMax = 2
	// ViewMax is the highest view.
	ViewMax = 2
	// BatchMax is the highest sequence of a batch: the key has four bits for it.
	BatchMax = 15
	// SlotsMax is the largest ring of batches.
	SlotsMax = 4
	// RecordsMax is the largest number of records in a batch.
	RecordsMax = 2
	// CrashMax is the largest number of crashes, of rotten batches and of
	// damaged files.
	CrashMax = 9
)

// Bug is a deliberate defect: a mutant, which an invariant must catch. The values are
// the names in BugNames of PartitionLog.tla and of JournalDisk.tla.
type Bug string

// Policy is the durability policy of the group (JournalDisk!Policy).
type Policy uint8

// The policies.
const (
	// Persisted acknowledges an op when it is synced.
	Persisted Policy = iota + 1
	// Replicated acknowledges an op when its operating system has it.
	Replicated
)

// String is the policy as the cfgs write it.
func (p Policy) String() string {
	return scaffold.Names[Policy]{Persisted: "persisted", Replicated: "replicated"}.Of(p)
}

// ParsePolicy reads a policy as the cfgs write it.
func ParsePolicy(text string) (Policy, error) {
	for _, p := range []Policy{Persisted, Replicated} {
		if p.String() == text {
			return p, nil
		}
	}
	return 0, fmt.Errorf("Policy is %q, expected %q or %q", text, Persisted, Replicated)
}

// Config holds the constants of Journal.tla. Bounds are guards of the actions.
type Config struct {
	Policy Policy
	// MaxOp and MaxView are the highest op and view: 0 to OpMax, ViewMax.
	MaxOp, MaxView int
	// MaxBatch is the highest sequence of a batch, Slots the number of batches that the
	// ring holds, MaxAhead of those that are written and not yet synced, MaxRecords the
	// number of records in a batch.
	MaxBatch, Slots, MaxAhead, MaxRecords int
	// MaxCrash, MaxRot and MaxDamage bound the crashes, the batches that rot, and the
	// superblock files and snapshots that are damaged.
	MaxCrash, MaxRot, MaxDamage int
	// OtherGroups lets other groups of the node write to the same WAL.
	OtherGroups bool
	// Checkpoints lets the replica take them (R17).
	Checkpoints bool
	// Misdirects lets a write land in another slot, which counts as rot.
	Misdirects bool
	// Twin gives a batch its index at both ends, of which corruption spares one (R15).
	Twin bool
	// Mirror makes the two superblock files copies; else they alternate (R16).
	Mirror bool
	// Erases lets the end of the WAL vanish, which counts as corruption. A witness then reveals it
	// (R15).
	Erases bool
	// Bugs are the mutants switched on, members of [Bugs]; none for the clean
	// model.
	Bugs []Bug
}

// Validate says in one line what is wrong with the configuration, nil if nothing.
func (c Config) Validate() error {
	return scaffold.First("Journal",
		scaffold.Refuse(c.Policy != Persisted && c.Policy != Replicated,
			"Policy is %s, expected %s or %s", c.Policy, Persisted, Replicated),
		scaffold.In("MaxOp", c.MaxOp, 0, OpMax),
		scaffold.In("MaxView", c.MaxView, 0, ViewMax),
		scaffold.In("MaxBatch", c.MaxBatch, 0, BatchMax),
		scaffold.In("Slots", c.Slots, 1, SlotsMax),
		scaffold.In("MaxAhead", c.MaxAhead, 0, BatchMax),
		scaffold.In("MaxRecords", c.MaxRecords, 1, RecordsMax),
		scaffold.In("MaxCrash", c.MaxCrash, 0, CrashMax),
		scaffold.In("MaxRot", c.MaxRot, 0, CrashMax),
		scaffold.In("MaxDamage", c.MaxDamage, 0, CrashMax),
		scaffold.Known(c.Bugs, Bugs()),
	)
}

// switches has a field for each mutant of Journal.tla, in the order of JournalDisk!BugNames, where
// a comment gives the rule that each breaks.
type switches struct {
	AckBeforeFlush              bool
	AckByOldBody                bool
	ViewSentBeforeWrite         bool
	SpeakBeforeBootFlush        bool
	SuperblockBeforeAdoption    bool
	LogViewWithoutHeaders       bool
	HollowHeadersOnly           bool
	LogViewFromSuperblock       bool
	IgnoreRecordLogView         bool
	TruncateToFrontier          bool
	NoSyncedThrough             bool
	RotIsEnd                    bool
	AdoptPastHole               bool
	AdoptTorn                   bool
	StaleRecycled               bool
	MisdirectedIsEnd            bool
	NackAfterTorn               bool
	NackAfterRot                bool
	NackAfterRestart            bool
	CutForgetsDoubt             bool
	SnapshotAheadOfLog          bool
	PairingBeforeSnapshot       bool
	ReleaseBeforePairing        bool
	ReleaseUnderAdoption        bool
	ReleaseDropsAdoption        bool
	FullOverwrites              bool
	ReleaseKeepsIndex           bool
	CopiesLeftUnequal           bool
	SameSlotSuperblock          bool
	SuperblockUnreadableIsEmpty bool
	SuperblockAnyValid          bool
	ErasedIsEnd                 bool
}

// Bugs returns all mutants of Journal.tla, in the order of JournalDisk!BugNames.
func Bugs() []Bug { return scaffold.BugsOf[switches, Bug]() }
