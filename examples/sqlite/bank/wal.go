package bank

import (
	"context"
	"os"
	"sync"
	"time"
)

// SQLite restarts its WAL only at a moment when no transaction reads from it. If queries always
// overlap, that moment never comes, and the WAL grows until the disk is full. So once the WAL is
// too large, new queries wait until the open ones have ended. Commands never wait for a query.
//
// One very long query must not stop all others. The wait therefore ends after a second. The next
// one begins when the WAL has doubled, and may last twice as long.

const (
	// walBytes is the size at which SQLite restarts a WAL that has no readers.
	walBytes = 4 << 20
	// drainBytes is the size from which queries wait.
	drainBytes = 4 * walBytes
	// drainTime bounds the first wait.
	drainTime = time.Second
)

// readGate counts the read transactions, and at times holds new ones back.
type readGate struct {
	// mu guards the other fields.
	mu sync.Mutex
	// open counts the read transactions.
	open int
	// drained is closed when the last wait has ended. It is nil if the WAL has been emptied since.
	drained <-chan struct{}
	// endWait closes it early.
	endWait context.CancelFunc
	// attempts counts the waits since the WAL was last small.
	attempts int
}

// limitWAL runs after each transaction of commands.
func (b *Bank) limitWAL() {
	wal, err := os.Stat(b.file + "-wal")
	g := &b.gate
	g.mu.Lock()
	defer g.mu.Unlock()
	switch {
	case err != nil || wal.Size() < drainBytes:
		g.attempts = 0
	case g.open > 0 && wal.Size() >= drainBytes<<g.attempts:
		if g.drained != nil {
			g.endWait()
		}
		wait, end := context.WithTimeout(context.Background(), drainTime<<g.attempts)
		g.drained, g.endWait = wait.Done(), end
		g.attempts++
	}
}

// awaitRead is [Bank.beginRead] for a query, which may have to wait.
func (b *Bank) awaitRead(ctx context.Context) error {
	b.gate.mu.Lock()
	drained := b.gate.drained
	b.gate.mu.Unlock()
	if drained != nil {
		select {
		case <-drained:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	b.beginRead()
	return nil
}

// beginRead must precede a read transaction, and [Bank.endRead] must follow it.
func (b *Bank) beginRead() {
	b.gate.mu.Lock()
	defer b.gate.mu.Unlock()
	b.gate.open++
}

// endRead lets the last reader move the WAL into the file. The next commit then restarts the WAL.
func (b *Bank) endRead() {
	g := &b.gate
	g.mu.Lock()
	defer g.mu.Unlock()
	g.open--
	if g.open == 0 && g.drained != nil {
		_, _ = b.writer.Exec(`PRAGMA wal_checkpoint(PASSIVE)`) // The next wait tries again.
		g.endWait()
		g.drained = nil
	}
}
