package replicatetest_test

import (
	"io"
	"io/fs"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/replicate"
	"github.com/viewstamp/viewstamp/replicate/replicatetest"
)

// lateFile has no file to copy while its index is below some number.
type lateFile struct {
	*tally
	from uint64
}

func (m lateFile) Snapshot(w io.Writer) error {
	if m.Index < m.from {
		return fs.ErrNotExist
	}
	return m.tally.Snapshot(w)
}

func failureWithFileFrom(t *testing.T, index uint64) string {
	t.Helper()
	plain := tallyTest("")
	test := plain
	test.Open = func(directory string) (replicate.Durable, error) {
		m, err := plain.Open(directory)
		return lateFile{m.(*tally), index}, err
	}
	return replicatetest.Seed(t, test, 0, replicatetest.Controls{}).Failure
}

func TestSnapshotMayFailBeforeTheFirstCommand(t *testing.T) {
	t.Parallel()
	assert.Empty(t, failureWithFileFrom(t, 1))
}

func TestSnapshotMustWorkAfterTheFirstCommand(t *testing.T) {
	t.Parallel()
	failure := failureWithFileFrom(t, 1<<62)
	assert.Contains(t, failure, "Snapshot failed")
	assert.NotContains(t, failure, "stops the node")
}
