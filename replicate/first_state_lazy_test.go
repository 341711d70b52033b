package replicate_test

import (
	"errors"
	"io"
	"os"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

// lazy is a machine that has no file before its first command, unless it was given rows.
type lazy struct {
	undigested
	// withoutFile is what Snapshot does until then.
	withoutFile func() error
}

func (l lazy) Snapshot(w io.Writer) error {
	if l.copy().Count == 0 {
		return l.withoutFile()
	}
	return l.undigested.Snapshot(w)
}

func (v *volume) lazily(withoutFile func() error) func() lazy {
	return func() lazy { return lazy{v.withLayout("")(), withoutFile} }
}

// Nodes 0 and 1 restart before the first command, and node 2 starts after it.
func TestFoundersWithoutAFirstSnapshotTakeCommands(t *testing.T) {
	t.Parallel()
	for name, withoutFile := range map[string]func() error{
		"an error": func() error { return errors.New("no file") },
		"a panic":  func() error { panic("no file") },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				if name != "an error" {
					longtest.Skip(t)
				}
				c, volumes := formatted[lazy](t, 3), [3]volume{}
				for range 2 {
					c.closeAll()
					c.open(0, volumes[0].lazily(withoutFile))
					c.open(1, volumes[1].lazily(withoutFile))
					c.await(0, ready)
				}
				assert.Equal(t, "1", c.submit(0, ""))
				c.awaitLog(0, "writes no snapshot before its first command")
				c.open(2, volumes[2].lazily(withoutFile))
				c.read(2, func(l lazy) { assert.Equal(t, 1, l.Count) })
			})
		})
	}
}

func TestFounderWithoutAFileTakesTheDatabaseOfTheOthers(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		c := formatted[lazy](t, 3)
		for i, files := range []*volume{{}, existing(), existing()} {
			c.open(i, files.lazily(func() error { return os.ErrNotExist }))
		}
		assert.Equal(t, "1001", c.submit(1, ""))
		c.read(0, func(l lazy) { assert.Equal(t, 1001, l.Count) })
	})
}
