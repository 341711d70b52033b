package credentials

import (
	"crypto/sha256"
	"encoding/binary"
	"io"
	"sync"
	"time"
)

// Memory caches successful password checks for a limited time. A client that logs in repeatedly,
// for example while its cluster has no primary, then costs only one hash. The cache stores a keyed
// digest of the password and the stored hash, so an entry no longer matches after a change of
// password. Wrong passwords are never cached.
//
// It may be used from several goroutines.
type Memory struct {
	key  [sha256.Size]byte
	max  int
	keep time.Duration

	mu   sync.Mutex
	seen map[[sha256.Size]byte]time.Time
}

// NewMemory returns a cache for at most the given number of passwords, each valid for the duration
// keep. It reads the cache's key from random.
//
// Errors: a failed read from random.
func NewMemory(random io.Reader, passwords int, keep time.Duration) (*Memory, error) {
	m := &Memory{max: passwords, keep: keep, seen: make(map[[sha256.Size]byte]time.Time)}
	if _, err := io.ReadFull(random, m.key[:]); err != nil {
		return nil, err
	}
	return m, nil
}

// Knows reports whether the cache has an unexpired entry for this password and stored hash.
func (m *Memory) Knows(stored, password string, now time.Time) bool {
	digest := m.digest(stored, password)
	m.mu.Lock()
	defer m.mu.Unlock()
	at, known := m.seen[digest]
	return known && now.Sub(at) < m.keep
}

// Verify is [VerifyPassword] with the cache: it skips the hashing if Knows is true.
func (m *Memory) Verify(stored, password string, now time.Time) bool {
	if m.Knows(stored, password, now) {
		return true
	}
	if !VerifyPassword(stored, password) {
		return false
	}
	digest := m.digest(stored, password)
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.seen) >= m.max {
		clear(m.seen) // Each dropped entry costs one more hash.
	}
	m.seen[digest] = now
	return true
}

func (m *Memory) digest(stored, password string) [sha256.Size]byte {
	text := append([]byte(nil), m.key[:]...)
	text = binary.LittleEndian.AppendUint64(text, uint64(len(stored)))
	text = append(append(text, stored...), password...)
	return sha256.Sum256(text)
}
