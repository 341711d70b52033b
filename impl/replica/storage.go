package replica

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/datadir"
	"github.com/viewstamp/viewstamp/impl/internal/witness"
	"github.com/viewstamp/viewstamp/impl/segment"
	"github.com/viewstamp/viewstamp/impl/storage"
	"github.com/viewstamp/viewstamp/impl/superblock"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wal"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// Storage is what all groups of a process share on disk. Hosts give it work from any
// goroutine; [Storage.Work] does it, from one goroutine for each lane.
type Storage struct {
	disk    storage.Disk
	options Options
	report  wal.Report

	// logMu and superMu are held while a lane, or a boot, uses the file behind it.
	logMu   sync.Mutex
	log     *wal.Log
	witness *witness.File         // under logMu
	awaited map[wire.GroupID]bool // whom the oldest file waits for; under logMu
	superMu sync.Mutex
	super   *superblock.Store
	fresh   map[wire.GroupID]bool // added by Register, and not hosted yet; under superMu

	logLane   logLane
	stateLane stateLane
	dataLane  dataLane
	stall     stallWatch
	// tailBytes counts the executed messages that are not in segments yet, cachedBytes the prepares
	// that hosts keep in memory, and stashedBytes those that wait for their predecessors.
	tailBytes, cachedBytes, stashedBytes atomic.Int64
	// spareFiles is how many more segment files may stay open until their sync.
	spareFiles atomic.Int64
	// failure is asked for after each call of a host, so it takes no lock.
	failure atomic.Pointer[error]
	space   atomic.Uint32
	// timeSync syncs the WAL.
	timeSync func(*wal.Log) error
	demands  atomic.Uint64 // see [Storage.Demands]

	mu      sync.Mutex // guards what follows, never held while the disk works
	groups  map[wire.GroupID]*group
	records map[wire.GroupID][]wal.Recovered // found by Open, not yet taken by a boot
	gone    map[wire.GroupID]departure
	ticks   int
	// setAside are the paths of the files in datadir.SetAside.
	setAside []string
	// denseUntil is the tick until which the log counts as too full for a move: to find that out
	// takes a pass over its index, and a checkpoint of each group follows.
	denseUntil int
	// unscrubbed are the groups that the scrub has yet to finish; the next pass begins at scrubAt.
	unscrubbed []wire.GroupID
	scrubAt    int
}

// group is what the storage knows of a group that has a host.
type group struct {
	config GroupConfig
	// state is what the superblock says, or what it is being told to say.
	state superblock.VsrState
	// released is the op that a paired checkpoint covers; the log of the group may go up to it.
	released wire.Op
	// unpaired is the op of a snapshot that the boot went on from and the superblock does not name
	// yet; 0 if there is none. If it rots the next boot needs all that the older one does (R17).
	unpaired wire.Op
	// blocking says what the oldest file of a log that fills waits for.
	blocking wal.Need
	// segments is nil unless the group is a partition. It is set under Storage.mu.
	segments *segment.Store
	// scrubbed says that the host has finished its part of the scrub.
	scrubbed atomic.Bool
}

// durable reports whether a prepare of the group counts as stored only when it is flushed.
func (g *group) durable() bool { return g.config.Policy != vsr.PolicyReplicated }

// Open opens the storage of a formatted data directory and recovers the write-ahead log.
//
// Errors, each in one line that says what can be done: superblock.ErrEmpty of a directory that
// was never formatted: it is not taken for a fresh one (R16); superblock.Unreadable;
// [*superblock.ForeignError]; wal.ErrGone; a file that does not belong there; the disk's.
//
// Source: R14, R16; spec/JournalBoot.tla Boot.
func Open(disk storage.Disk, options Options) (*Storage, error) {
	options, err := options.withDefaults()
	if err != nil {
		return nil, fmt.Errorf("open storage: %w", err)
	}
	super, err := openSuperblock(disk, options.Cluster)
	if err != nil {
		return nil, fmt.Errorf("open storage: %w", err)
	}
	if hasGroups(super.Record()) { // A boot begins the log before it knows of any.
		if err := wal.Begun(disk, datadir.Log); err != nil {
			return nil, fmt.Errorf("open storage: %w", err)
		}
	}
	log, report, err := openLog(disk, options.Log, super.Record().Groups)
	if err != nil {
		return nil, fmt.Errorf("open storage: %w", err)
	}
	s := &Storage{
		disk: disk, options: options, super: super, log: log, report: report,
		groups: map[wire.GroupID]*group{}, records: map[wire.GroupID][]wal.Recovered{},
		gone: map[wire.GroupID]departure{}, awaited: map[wire.GroupID]bool{},
		fresh: map[wire.GroupID]bool{}, witness: witness.New(disk, log),
	}
	s.spareFiles.Store(int64(options.SegmentFiles))
	s.timeSync = (*wal.Log).Sync
	s.logLane.wake = make(chan struct{}, 1)
	s.stateLane.wake = make(chan struct{}, 1)
	s.dataLane.wake = s.stateLane.wake
	if options.DataLane {
		s.dataLane.wake = make(chan struct{}, 1)
	}
	s.scrubAt = min(options.ScrubTicks, firstScrubTicks)
	for _, g := range super.Record().Groups {
		if g.Group != datadir.Identity {
			s.records[g.Group] = nil // The log may have nothing of it, and a mark of doubt (R15).
		}
	}
	counts := map[wire.GroupID]int{}
	for i := range report.Records {
		counts[report.Records[i].Group]++
	}
	for id, count := range counts {
		s.records[id] = make([]wal.Recovered, 0, count)
	}
	for _, r := range report.Records {
		s.records[r.Group] = append(s.records[r.Group], r)
	}
	s.report.Records = nil
	if err := multierr.Append(s.witness.Update(true), s.findSetAside()); err != nil {
		return nil, fmt.Errorf("open storage: %w", multierr.Append(err, s.Close()))
	}
	return s, nil
}

// hasGroups says that a process has hosted groups: what it keeps of itself is of none.
func hasGroups(r superblock.Record) bool {
	return slices.ContainsFunc(r.Groups, func(g superblock.GroupState) bool {
		return g.Group != datadir.Identity
	})
}

// Served says that the process had hosted groups before this boot, or has since.
func (s *Storage) Served() bool {
	s.superMu.Lock()
	defer s.superMu.Unlock()
	return hasGroups(s.super.Record())
}

// Report says what recovery found in the log, without the records: what it did not adopt, byte
// range by byte range, and why (R14).
func (s *Storage) Report() wal.Report { return s.report }

// Groups lists the groups that the superblock knows: those that this process has hosted, except the
// wiped ones.
func (s *Storage) Groups() []superblock.GroupState {
	s.superMu.Lock()
	defer s.superMu.Unlock()
	return append([]superblock.GroupState(nil), s.super.Record().Groups...)
}

// Identify makes the state of a group durable that has no host: what a process keeps of itself
// in the superblock. It takes an update of the superblock, in which it waits for the state lane.
//
// Errors: those of [superblock.Store.Write]; after storage.ErrFull it may be called again.
func (s *Storage) Identify(state superblock.GroupState) error {
	s.superMu.Lock()
	defer s.superMu.Unlock()
	if err := s.super.Write(state); err != nil {
		return fmt.Errorf("identify: %w", err)
	}
	return nil
}

// Read returns a stored prepare by its identity (R3). It may be called from any goroutine, and
// takes one read of the disk.
//
// Errors: wal.ErrAbsent, wal.ErrDamaged, the disk's. What cannot be read is lost to the caller,
// whatever the reason (R14).
func (s *Storage) Read(group wire.GroupID, id wire.PrepareID) (*wire.Prepare, error) {
	body, err := s.log.Read(group, id)
	if err != nil {
		return nil, fmt.Errorf("read prepare: %w", err)
	}
	p, err := decodePrepare(body)
	if err != nil {
		return nil, fmt.Errorf("read %s of group %d: %w", id, group, err)
	}
	if p.Header.ID() != id {
		return nil, fmt.Errorf("read %s of group %d: the record is %s", id, group, p.Header.ID())
	}
	return p, nil
}

// TimeSyncs lets the caller measure the syncs of the WAL: sync must return the result of
// [wal.Log.Sync]. Call it before the lanes start.
func (s *Storage) TimeSyncs(sync func(*wal.Log) error) { s.timeSync = sync }

// Full says that prepares wait for room in the log, or on the disk.
func (s *Storage) Full() bool { return s.logLane.full.Load() }

// Pressed reports whether the WAL was short of space when it was last written or released.
func (s *Storage) Pressed() bool { return s.logLane.pressed.Load() }

// Tick says that time has passed: what nobody waits for is flushed within bounds, and what
// found the disk full is tried again.
func (s *Storage) Tick() {
	s.stall.tick(s.logLane.ready())
	s.logLane.tick(s.options.Bounds)
	s.stateLane.tick()
	s.pressKeepers()
	s.tickScrub()
}

// Seal syncs the log and records a clean shutdown, after which the next boot trusts the logs of
// policy replicated whatever happens to the page cache (R15). The lanes must have stopped.
//
// Errors: the disk's.
func (s *Storage) Seal() error {
	s.logMu.Lock()
	defer s.logMu.Unlock()
	if err := s.log.Seal(); err != nil {
		return err
	}
	return s.witness.Update(true)
}

// Close lets go of the files, without a flush. The lanes must have stopped.
func (s *Storage) Close() error {
	s.logMu.Lock()
	defer s.logMu.Unlock()
	_ = s.fail(errClosed) // what an earlier failure said stays
	err := multierr.Append(s.log.Close(), s.witness.Close())
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, g := range s.groups {
		if g.segments != nil {
			err = multierr.Append(err, g.segments.Close())
		}
	}
	if err != nil {
		return fmt.Errorf("close storage: %w", err)
	}
	return nil
}

var errClosed = errors.New("the storage is closed")

// fail notes the first failure: nothing is done any more.
func (s *Storage) fail(err error) error {
	s.failure.CompareAndSwap(nil, &err)
	return err
}

// Err returns the failure that ended the storage, or nil.
func (s *Storage) Err() error {
	if failure := s.failure.Load(); failure != nil {
		return *failure
	}
	return nil
}

// forget takes a group off that has no host after all.
func (s *Storage) forget(id wire.GroupID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.groups, id)
}

// bodyMax is the largest body of a request that fits into a file of the log, with the frame's
// header and what a batch has around it.
func (s *Storage) bodyMax() int {
	const around = 4 * wal.SectorBytes
	return min(wire.MaxBodyBytes, int(s.options.Log.FileBytes)-wire.HeaderBytes-around)
}
