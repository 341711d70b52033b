package replicatetest_test

import (
	"encoding/json"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/replicate"
	"github.com/viewstamp/viewstamp/replicate/replicatetest"
)

// database is like a store on database/sql whose snapshot is a copy of its file. It has no digest,
// counts its transactions, and has a goroutine that Close ends.
type database struct {
	replicate.Durable
	files        *filed
	transactions int
	closed       chan struct{}
}

func (d *database) get(key string) string { return d.files.get(key) }

func (d *database) ApplyBatch(commands []replicate.Command) ([][]byte, error) {
	d.transactions++
	return d.files.ApplyBatch(commands)
}

func (d *database) Snapshot(w io.Writer) error { return d.Freeze()(w) }

func (d *database) Freeze() func(io.Writer) error {
	frozen := contents{maps.Clone(d.files.values), d.files.index, string(rune('a' + d.transactions))}
	return func(w io.Writer) error { return json.NewEncoder(w).Encode(frozen) }
}

func (*database) Traits() replicate.Traits { return replicate.Traits{IsolatedReads: true} }

func (d *database) Close() error {
	if d.files.mistake != "goroutine stays" {
		close(d.closed)
	}
	return nil
}

func databaseTest(mistake string) test {
	test := filedTest(mistake)
	test.Open = func(directory string) (getter, error) {
		opened, err := openFiled(directory, mistake)
		d := &database{Durable: opened.(*filed), files: opened.(*filed), closed: make(chan struct{})}
		go func() { <-d.closed }()
		return d, err
	}
	return test
}

func TestAStoreThatCopiesItsFilePassesWithEachOverlap(t *testing.T) {
	t.Parallel()
	test := databaseTest("")
	test.Client = func(c *client) {
		if c.ID > 0 {
			operate(c, "")
			return
		}
		_ = c.Node().ReadLocal(c.Context(), func(getter) { c.Sleep(time.Second) })
	}
	overlaps := regexp.MustCompile(
		`commands [1-9]\d* times with a frozen snapshot and [1-9]\d* times with a read, Sync [1-9]`)
	var outcome replicatetest.Outcome
	for seed := uint64(0); seed < 10 && !overlaps.MatchString(outcome.Summary); seed++ {
		outcome = replicatetest.Seed(t, test, seed, replicatetest.Controls{})
		require.Empty(t, outcome.Failure)
	}
	assert.Regexp(t, overlaps, outcome.Summary)
	assert.Contains(t, outcome.Summary, "not checked: whether all states are equal")
}

func TestAMistakeOfAStoreWithGoroutinesIsNamed(t *testing.T) {
	t.Parallel()
	for mistake, named := range map[string]string{
		"map order": "Apply is not deterministic", "goroutine stays": "Close must end all goroutines",
	} {
		test := databaseTest(mistake)
		if mistake == "goroutine stays" {
			test.Client = func(c *client) { c.Sleep(time.Second) }
		}
		// No seed controls the order of a map, so the copies of one run can agree by chance.
		failure := ""
		for attempt := 0; attempt < 30 && !strings.Contains(failure, named); attempt++ {
			failure = replicatetest.Seed(t, test, 0, replicatetest.Controls{}).Failure
		}
		assert.Contains(t, failure, named)
	}
}

// audited embeds a file that all copies share, as a program of release 0.3.0 may.
type audited struct {
	*store
	*os.File
}

func TestAFileThatMachinesEmbedStaysOpen(t *testing.T) {
	t.Parallel()
	file, err := os.Create(filepath.Join(t.TempDir(), "audit.log"))
	require.NoError(t, err)
	shared := test{
		New:    func() getter { return audited{newStore(""), file} },
		Client: func(c *client) { submit(c); c.Sleep(time.Second) },
	}
	assert.Empty(t, replicatetest.Seed(t, shared, 0, replicatetest.Controls{}).Failure)
	require.NoError(t, file.Close())
}
