package superblock

import (
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
)

// Errors of a store.
var (
	// ErrEmpty means that there is no superblock to open. [Format] makes one.
	ErrEmpty = errors.New("no superblock: expected a formatted directory")
	// ErrFormatted means that Format found a superblock.
	ErrFormatted = errors.New("a superblock already exists: expected an empty directory")
	// ErrPoisoned means that an earlier write failed, so the disk's content is unknown. The next Open
	// finds out what the disk holds.
	ErrPoisoned = errors.New("an earlier write failed")
)

// ForeignError reports that a superblock belongs to another cluster.
type ForeignError struct {
	// Directory holds the superblock.
	Directory string
	// Found is the cluster in the superblock.
	Found wire.ClusterID
	// Expected is the cluster that the caller asked for.
	Expected wire.ClusterID
}

// Error names both clusters.
func (e *ForeignError) Error() string {
	return fmt.Sprintf("superblock in %s belongs to cluster %s, expected %s",
		e.Directory, wire.Uint128(e.Found), wire.Uint128(e.Expected))
}

// RegressionError reports an update that would move a durable value backwards, such as a group's
// view.
type RegressionError struct {
	// Group is the group whose state was refused.
	Group wire.GroupID
	// Field names the field of the VsrState in snake_case, such as "log_view".
	Field string
	// From is the durable value.
	From string
	// To is the value that was refused.
	To string
}

// Error names group, field and values.
func (e *RegressionError) Error() string {
	return fmt.Sprintf("write superblock: %s of group %d from %s to %s, expected it never to "+
		"decrease", e.Field, e.Group, e.From, e.To)
}

// Store is an open superblock: the record of each group's view, log view and checkpoint, which it
// keeps in two files, the copies. Use it from one goroutine at a time.
type Store struct {
	disk      storage.Disk
	directory string
	// record is the last complete update, with all groups.
	record Record
	// head is the part of that record that the two copies hold. A record with many groups has the rest
	// in a base, a separate pair of files that is never changed (base.go).
	head head
	// failure is the error that poisoned the store, or nil. It is never reset.
	failure error
	// unmirrored is an update that has reached the first copy but not the second, or nil. It stays set
	// between calls if the disk was full.
	unmirrored *update
}

// update is a record that is being written.
type update struct {
	record Record
	head   head
}

// Format writes the first superblock of an empty directory, which names the cluster and has no
// groups. A crash leaves the directory empty or formatted. beside lists the node's other
// directories, as for [Read].
//
// Errors: ErrFormatted; [Unreadable]; disk errors. No existing data is changed.
func Format(
	disk storage.Disk, directory string, cluster wire.ClusterID, beside ...string,
) (*Store, error) {
	outcome, _, err := read(disk, directory, beside)
	if err != nil {
		return nil, fmt.Errorf("format superblock: %w", err)
	}
	switch found := outcome.(type) {
	case Present:
		return nil, fmt.Errorf("format superblock: %w", ErrFormatted)
	case Unreadable:
		return nil, fmt.Errorf("format superblock: %w", found)
	case Empty:
	}
	s := &Store{disk: disk, directory: directory}
	if err := s.writeRecord(Record{Sequence: 1, Cluster: cluster}); err != nil {
		return nil, fmt.Errorf("format superblock: %w", err)
	}
	return s, nil
}

// Open opens the superblock of a cluster. beside lists the node's other directories, as for [Read].
//
// What Open reads may be only in the page cache, and the last update may be half done. Open
// therefore makes both copies equal and durable. Only then may the replica send messages that
// depend on the record (R16).
//
// Errors: ErrEmpty, [Unreadable] or [*ForeignError], with nothing changed; disk errors, which leave
// the newest record intact.
//
// Source: R16; Disk!Open, whose mutant older_copy_stays does not make the copies equal.
func Open(
	disk storage.Disk, directory string, cluster wire.ClusterID, beside ...string,
) (*Store, error) {
	outcome, copies, err := read(disk, directory, beside)
	if err != nil {
		return nil, fmt.Errorf("open superblock: %w", err)
	}
	var record Record
	switch found := outcome.(type) {
	case Empty:
		return nil, fmt.Errorf("open %s: %w", directory, ErrEmpty)
	case Unreadable:
		return nil, found
	case Present:
		record = found.Record
	}
	if record.Cluster != cluster {
		return nil, &ForeignError{Directory: directory, Found: record.Cluster, Expected: cluster}
	}
	s := &Store{disk: disk, directory: directory, record: record}
	if err := s.rewriteCopies(copies); err != nil {
		return nil, fmt.Errorf("open superblock: %w", err)
	}
	return s, nil
}

// rewriteCopies writes the record into both copies. It begins with the older or damaged copy, so
// that the newest record is intact throughout.
//
// It rewrites even copies that are equal. A directory sync that failed in an earlier process can
// leave names in the page cache that are marked clean but are not on the disk. Only a new rename
// makes them durable.
func (s *Store) rewriteCopies(copies [2]fileCopy) error {
	// Order the copies so that the second has the newest record.
	if !copies[1].valid() || copies[1].record.Sequence < s.record.Sequence {
		copies[0], copies[1] = copies[1], copies[0]
	}
	newest := &copies[1]
	s.head = newest.head
	if err := s.replaceFiles(newest.baseContent, newest.baseFiles...); err != nil {
		return err
	}
	return s.replaceFiles(s.head.encode(), copies[0].file, newest.file)
}

// replaceFiles gives several files the same content, one after the other.
func (s *Store) replaceFiles(content []byte, names ...string) error {
	for _, name := range names {
		if err := s.replaceFile(name, content); err != nil {
			return err
		}
	}
	return nil
}

// Record returns what the superblock holds. The caller must not change its groups.
func (s *Store) Record() Record { return s.record }

// Write makes the states of some groups durable in one update. It adds groups that are new, and
// keeps the states of the groups that changes does not mention. It returns when both copies are
// replaced, and the replicas may then send messages that depend on the states (R1).
//
// Errors:
//   - [*RegressionError] if a view, log view or checkpoint would go backwards, or the replica's
//     number or count would change. Nothing is written then, nor for an invalid state or more than
//     GroupsMax groups.
//   - storage.ErrFull leaves [Store.Record] as it was, and Write may be called again. The next
//     update may complete the failed one first.
//   - ErrPoisoned after an earlier failure.
//   - Any other error is a disk error. It poisons the store, and the disk has the old record or the
//     new one.
//
// Source: Disk!WriteCopy.
func (s *Store) Write(changes ...GroupState) error {
	if err := s.readyForUpdate(); err != nil {
		return fmt.Errorf("write superblock: %w", err)
	}
	next := Record{
		Sequence: s.record.Sequence + 1, Cluster: s.record.Cluster,
		Groups: append(make([]GroupState, 0, len(s.record.Groups)+len(changes)), s.record.Groups...),
	}
	for _, change := range changes {
		if err := next.set(change); err != nil {
			return err
		}
	}
	if len(next.Groups) > GroupsMax {
		return fmt.Errorf("write superblock: %d groups, expected at most %d",
			len(next.Groups), GroupsMax)
	}
	if err := s.writeRecord(next, changes...); err != nil {
		return fmt.Errorf("write superblock: %w", err)
	}
	return nil
}

// Drop removes deleted groups in one update, and ignores groups that the record does not have. The
// views of those groups are forgotten, so their numbers must never be used again.
//
// Errors: as for [Store.Write].
func (s *Store) Drop(groups ...wire.GroupID) error {
	if err := s.readyForUpdate(); err != nil {
		return fmt.Errorf("write superblock: %w", err)
	}
	groups = slices.Sorted(slices.Values(groups))
	next := Record{
		Sequence: s.record.Sequence + 1, Cluster: s.record.Cluster,
		Groups: slices.DeleteFunc(slices.Clone(s.record.Groups), func(g GroupState) bool {
			_, dropped := slices.BinarySearch(groups, g.Group)
			return dropped
		}),
	}
	if len(next.Groups) == len(s.record.Groups) {
		return nil
	}
	if err := s.writeRecord(next); err != nil {
		return fmt.Errorf("write superblock: %w", err)
	}
	return nil
}

func (r *Record) set(change GroupState) error {
	if err := change.check(); err != nil {
		return fmt.Errorf("write superblock: group %d: %w", change.Group, err)
	}
	if change.Cluster != r.Cluster {
		return fmt.Errorf("write superblock: group %d belongs to cluster %s, expected %s",
			change.Group, wire.Uint128(change.Cluster), wire.Uint128(r.Cluster))
	}
	i, found := slices.BinarySearchFunc(r.Groups, change.Group, compareGroup)
	if !found {
		r.Groups = slices.Insert(r.Groups, i, change)
		return nil
	}
	if err := checkNoRegression(r.Groups[i], change); err != nil {
		return err
	}
	r.Groups[i] = change
	return nil
}

func checkNoRegression(from, to GroupState) error {
	back := func(field string, a, b any) error {
		return &RegressionError{from.Group, field, fmt.Sprint(a), fmt.Sprint(b)}
	}
	switch {
	case to.Replica != from.Replica:
		return back("replica", from.Replica, to.Replica)
	case to.ReplicaCount != from.ReplicaCount:
		return back("replica_count", from.ReplicaCount, to.ReplicaCount)
	case to.View < from.View:
		return back("view", from.View, to.View)
	case to.LogView < from.LogView:
		return back("log_view", from.LogView, to.LogView)
	case to.Checkpoint.Op < from.Checkpoint.Op,
		to.Checkpoint.Op == from.Checkpoint.Op && to.Checkpoint != from.Checkpoint:
		return back("checkpoint", from.Checkpoint, to.Checkpoint)
	}
	return nil
}

// writeRecord replaces both copies, one after the other, so that one of them is intact at every
// moment. A failure before the first copy is replaced leaves the old record.
func (s *Store) writeRecord(next Record, changes ...GroupState) error {
	h, err := s.nextHead(next, changes)
	if err != nil {
		return s.poisonUnlessFull(err)
	}
	if err := s.replaceCopy(FileA, h); err != nil {
		return err
	}
	s.unmirrored = &update{record: next, head: h}
	return s.mirror()
}

// readyForUpdate returns the error that prevents an update, if any. It first completes an update
// that is half done, because the second copy must be up to date before the first is replaced again.
func (s *Store) readyForUpdate() error {
	switch {
	case s.failure != nil:
		return fmt.Errorf("%w: %w", ErrPoisoned, s.failure)
	case s.unmirrored != nil:
		return s.mirror()
	}
	return nil
}

// mirror writes the second copy, which completes an update. If the update has a new base, mirror
// then removes the old base's files.
func (s *Store) mirror() error {
	u := s.unmirrored
	if err := s.replaceCopy(FileB, u.head); err != nil {
		return err
	}
	rebased := u.head.base != s.head.base
	s.record, s.head, s.unmirrored = u.record, u.head, nil
	if rebased {
		s.failure = s.removeBases()
	}
	return s.failure
}

func (s *Store) replaceCopy(name string, h head) error {
	return s.poisonUnlessFull(s.replaceFile(path.Join(s.directory, name), h.encode()))
}

func (s *Store) poisonUnlessFull(err error) error {
	if err != nil && !errors.Is(err, storage.ErrFull) {
		s.failure = err
	}
	return err
}

// replaceFile replaces a file atomically and durably: a crash leaves the old content or the new.
// After ErrFull the file has the old content.
func (s *Store) replaceFile(name string, content []byte) error {
	temporary := path.Join(s.directory, fileTemporary)
	if err := storage.RemoveIfExists(s.disk, temporary); err != nil {
		return err
	}
	if err := storage.WriteFile(s.disk, temporary, content); err != nil {
		if errors.Is(err, storage.ErrFull) { // Best effort: the next update removes it, too.
			_ = s.disk.Remove(temporary)
		}
		return err
	}
	if err := s.disk.Rename(temporary, name); err != nil {
		return err
	}
	return s.disk.SyncDir(s.directory)
}
