package journal

import (
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

// Status is the status of the replica (JournalDisk!status).
type Status uint8

// The statuses.
const (
	Running Status = iota + 1
	Down
	// Refused is a typed refusal to boot (R16). It is final.
	Refused
)

// String is the status as the module writes it.
func (s Status) String() string {
	return scaffold.Names[Status]{Running: "running", Down: "down", Refused: "refused"}.Of(s)
}

// RecordKind is the kind of a record in the WAL.
type RecordKind uint8

// The kinds of records.
const (
	// Prepare holds an entry with its body, and the log view in force (R2).
	Prepare RecordKind = iota + 1
	// Other is a record of another group of the node.
	Other
	// StateRecord says all that the headers before it said (R2).
	StateRecord
)

// Record is one record. Fields that its kind has no use for are zero.
type Record struct {
	Kind RecordKind
	// Entry is that of a prepare; of a state record, it is the headers above From.
	Entry Log
	// LogView is the log view in force, of a prepare and of a state record.
	LogView uint8
	// From is the op below the headers of a state record, Head the head of its log.
	From, Head uint8
	// InDoubt is whether the log is untrusted (R15).
	InDoubt bool
	// Hollow has bit o-1 set for each op o whose header the mutant hollow_headers_only
	// stores.
	Hollow uint8
}

// Records is a sequence of records. What is beyond Count is zero.
type Records struct {
	Count uint8
	All   [RecordsMax]Record
}

// add appends a record.
func (r *Records) add(record Record) {
	r.All[r.Count] = record
	r.Count++
}

// bodies is JournalDisk!Bodies: the entries of the prepares.
func (r *Records) bodies() Entries {
	var bodies Entries
	for i := range r.Count {
		if r.All[i].Kind == Prepare {
			bodies |= 1 << r.All[i].Entry
		}
	}
	return bodies
}

// hasState is JournalDisk!HasState.
func (r *Records) hasState() bool {
	return scaffold.Exists(r.Count, func(i uint8) bool { return r.All[i].Kind == StateRecord })
}

// Batch is a batch of the WAL. Its zero value is JournalDisk!NoBatch.
type Batch struct {
	// Sequence is its number, from 1; 0 for no batch.
	Sequence uint8
	// Boot is the boot that wrote it, ParentBoot the boot of the batch before: the chain.
	Boot, ParentBoot uint8
	// SyncedThrough is the newest batch known to be synced when it was written.
	SyncedThrough uint8
	Records       Records
	// Unreadable: it does not verify. Illegible: its index does not verify either.
	Unreadable, Illegible bool
}

// broken is JournalDisk!Broken.
func (b Batch) broken(legible bool) Batch {
	b.Unreadable, b.Illegible = true, !legible
	return b
}

// Superblock is the state in a superblock file. Its zero value is
// JournalDisk!NoSuperblock.
type Superblock struct {
	Sequence, View, LogView, Checkpoint uint8
	// Unreadable: the file is damaged.
	Unreadable bool
}

// damagedSuperblock is JournalDisk!DamagedSuperblock.
func damagedSuperblock() Superblock { return Superblock{Unreadable: true} }

// State is a state of Journal.tla, variable by variable. Slots and views beyond
// the bounds stay zero. It is a value: assignment copies it.
type State struct {
	// WALDisk is what is durable, WALCache what the operating system shows; Base is the
	// first live sequence.
	WALDisk, WALCache [SlotsMax]Batch
	Base              uint8
	// SuperblockDisk and SuperblockCache are the two superblock files.
	SuperblockDisk, SuperblockCache [2]Superblock
	// SnapshotDisk and SnapshotCache are the op of the snapshot; 0 for none.
	SnapshotDisk, SnapshotCache uint8

	Status        Status
	View, LogView uint8
	// Headers is the log of the replica.
	Headers Log
	// InDoubt: the log is untrusted (R15). LogLost: the log of LogView is gone (R2).
	InDoubt, LogLost bool
	// BodiesWritten and BodiesSynced are the index of the WAL.
	BodiesWritten, BodiesSynced Entries
	// Queue holds the records that no write has taken yet.
	Queue Records
	// Written and Synced are the newest batch written, and synced.
	Written, Synced uint8
	// StateBatch is the batch of the newest state record, StateBase the op below its
	// headers, StateSynced whether it is synced.
	StateBatch, StateBase uint8
	StateSynced           bool
	// Superblock is known to be durable; SuperblockNext is being written.
	Superblock, SuperblockNext Superblock

	// PrepareOKs are the entries acknowledged, by the log view of the acknowledgement;
	// Owed are those of them that must survive the crashes so far.
	PrepareOKs, Owed [ViewMax + 1]Entries
	// SentView and SentLogView are the highest of which a vote was sent.
	SentView, SentLogView uint8
	// Adopted and History are the log of each view as adopted, and with what was
	// appended in the view.
	Adopted, History [ViewMax + 1]Log
	// Committed is the log under snapshots, Released the highest op released.
	Committed Log
	Released  uint8

	Crashes, Rots, Damages uint8
}

// canSpeak is JournalDisk!CanSpeak (R1, R2).
func (s *State) canSpeak() bool {
	return s.Status == Running && !s.LogLost && s.StateSynced &&
		s.Superblock.View == s.View && s.Superblock.LogView == s.LogView
}

// live is Journal!Live: it runs and its log is not lost.
func (s *State) live() bool { return s.Status == Running && !s.LogLost }

// normal is Journal!Normal.
func (s *State) normal() bool { return s.View == s.LogView && !s.LogLost }

// appendKey appends a compact injective encoding of the state.
func (s *State) appendKey(dst []byte) []byte {
	differ := len(dst)
	dst = append(dst, 0) // Bit p: the durable batch of slot p is another one.
	for p := range s.WALCache {
		dst = s.WALCache[p].appendKey(dst)
		if s.WALDisk[p] != s.WALCache[p] {
			dst[differ] |= 1 << p
			dst = s.WALDisk[p].appendKey(dst)
		}
	}
	for k := range s.SuperblockCache {
		dst = s.SuperblockCache[k].appendKey(dst)
		if s.SuperblockDisk[k] != s.SuperblockCache[k] {
			dst[differ] |= 1 << (SlotsMax + k)
			dst = s.SuperblockDisk[k].appendKey(dst)
		}
	}
	dst = s.Superblock.appendKey(dst)
	dst = s.SuperblockNext.appendKey(dst)
	dst = append(dst, s.Base, s.SnapshotDisk|s.SnapshotCache<<4, byte(s.Status)|s.View<<4,
		s.LogView|scaffold.Flags(s.InDoubt, s.LogLost, s.StateSynced)<<4, byte(s.Headers),
		s.Written|s.Synced<<4, s.StateBatch|s.StateBase<<4, s.Queue.Count)
	for i := range s.Queue.Count {
		dst = s.Queue.All[i].appendKey(dst)
	}
	dst = s.BodiesWritten.appendKey(dst)
	dst = s.BodiesSynced.appendKey(dst)
	for v := range s.PrepareOKs {
		dst = s.PrepareOKs[v].appendKey(dst)
		dst = s.Owed[v].appendKey(dst)
		dst = append(dst, byte(s.Adopted[v]), byte(s.History[v]))
	}
	return append(dst, s.SentView|s.SentLogView<<4, byte(s.Committed), s.Released|s.Rots<<4,
		s.Crashes|s.Damages<<4)
}

func (e Entries) appendKey(dst []byte) []byte {
	return append(dst, byte(e), byte(e>>8), byte(e>>16)) // journalLogs bits.
}

func (b *Batch) appendKey(dst []byte) []byte {
	dst = append(dst, b.Sequence|b.Boot<<4)
	if b.Sequence == 0 {
		return dst
	}
	dst = append(dst, b.ParentBoot|b.SyncedThrough<<4,
		b.Records.Count|scaffold.Flags(b.Unreadable, b.Illegible)<<4)
	for i := range b.Records.Count {
		dst = b.Records.All[i].appendKey(dst)
	}
	return dst
}

func (r *Record) appendKey(dst []byte) []byte {
	return append(dst, byte(r.Kind)|r.LogView<<2|r.From<<4|r.Head<<6,
		byte(r.Entry)|scaffold.Flags(r.InDoubt)<<5|r.Hollow<<6)
}

func (b *Superblock) appendKey(dst []byte) []byte {
	return append(dst, b.Sequence, b.View|b.LogView<<2|b.Checkpoint<<4|scaffold.Flags(b.Unreadable)<<6)
}
