package memberlist

import (
	"errors"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/advice"
	"github.com/viewstamp/viewstamp/internal/util/wake"
)

// ErrRemoved stops a node that is no longer a member.
var ErrRemoved = errors.New("this node has been removed from the cluster; to add it again, let " +
	"it join on an empty directory; " + advice.KeepDirectory)

// Store holds a node's list of the cluster's members, and writes each new list to disk before the
// node uses it. Any goroutine may call its methods.
type Store struct {
	disk storage.Disk
	self wire.ReplicaID

	current atomic.Pointer[members.List]
	since   atomic.Uint64
	removed atomic.Bool
	// Changed is signalled after each change of the store.
	Changed chan struct{}

	// mu is held while a list is being stored, and guards onChange.
	mu       sync.Mutex
	onChange func(*members.List)
}

// New returns a store with the list of version 0, which comes from the configuration. That list is
// nil for a node that has joined later. Call [Store.Load] next.
func New(disk storage.Disk, self wire.ReplicaID, founders *members.List) *Store {
	s := &Store{disk: disk, self: self, Changed: make(chan struct{}, 1)}
	s.current.Store(founders)
	return s
}

// Load reads the stored list, if there is one.
//
// Errors: [ErrRemoved]; those of [Read].
func (s *Store) Load() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	stored, err := Read(s.disk)
	if err != nil || stored.List == nil {
		return err
	}
	s.since.Store(stored.Since)
	if !stored.List.Has(s.self, stored.Since) {
		return ErrRemoved
	}
	s.current.Store(s.withConfiguredAddresses(stored.List))
	return nil
}

// withConfiguredAddresses returns a list as this node uses it. In a list of version 0, the
// addresses come from this node's own configuration, if it has a configured list. Only the
// cluster's identity (the founding) and the names are taken from the argument, whose addresses are
// those of the node that proposed that identity.
func (s *Store) withConfiguredAddresses(list *members.List) *members.List {
	current := s.Current()
	if current == nil || list.Version > 0 {
		return list
	}
	configured := current.WithFounding(list.Founding)
	configured.Members = slices.Clone(current.Members)
	for i := range configured.Members {
		configured.Members[i].Name = list.NameOf(configured.Members[i].Node)
	}
	return configured
}

// Current returns the newest list that is stored, and that has this node.
func (s *Store) Current() *members.List { return s.current.Load() }

// Since returns the version of the list that added this node ([members.Member].Since).
func (s *Store) Since() uint64 { return s.since.Load() }

// Removed reports whether a newer list than the current one lacks this node.
func (s *Store) Removed() bool { return s.removed.Load() }

// Dismiss makes [Store.Removed] report true, and stores nothing. It is for a node that has seen a
// list without itself, but cannot be sure that the list belongs to its own cluster. Nothing is
// stored, so that the node checks again at its next start.
func (s *Store) Dismiss() {
	s.removed.Store(true)
	wake.Up(s.Changed)
}

// OnChange calls f with the current list, and then with each new one.
func (s *Store) OnChange(f func(*members.List)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.onChange = f
	f(s.Current())
}

// Adopt stores a list that has been committed, if that supersedes the current one. It blocks for as
// long as the disk does, and may be called again after an error.
func (s *Store) Adopt(list *members.List) error {
	if !list.Supersedes(s.Current()) {
		return nil // A disk that hangs must not hold up the callers that change nothing.
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if !list.Supersedes(s.Current()) || s.Removed() {
		return nil
	}
	list = s.withConfiguredAddresses(list)
	if err := Write(s.disk, Stored{list, s.Since()}); err != nil {
		return err
	}
	defer wake.Up(s.Changed)
	if !list.Has(s.self, s.Since()) {
		s.removed.Store(true)
		return nil
	}
	s.current.Store(list)
	if s.onChange != nil {
		s.onChange(list)
	}
	return nil
}
