package replicatetest_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/replicate"
	"github.com/viewstamp/viewstamp/replicate/replicatetest"
)

// filed is a store that writes its state to a file at each Sync, and after some of its batches.
type filed struct {
	*store
	file  string
	index uint64
	// restored is set from a Restore until the next batch.
	restored bool
}

// contents is a file or a snapshot. Padding makes the snapshots of equal states differ.
type contents struct {
	Values  map[string]string
	Index   uint64
	Padding string
}

func openFiled(directory, mistake string) (getter, error) {
	f := &filed{store: newStore(mistake), file: filepath.Join(directory, "state")}
	file, err := os.Open(f.file)
	if errors.Is(err, fs.ErrNotExist) {
		return f, nil
	} else if err != nil {
		return nil, err
	}
	return f, multierr.Combine(f.Restore(file), file.Close())
}

func (f *filed) ApplyBatch(commands []replicate.Command) (results [][]byte, err error) {
	before := maps.Clone(f.values)
	f.restored = false
	for _, c := range commands {
		if f.mistake == "batch reads old state" {
			f.values = maps.Clone(before)
		}
		results = append(results, f.Apply(c))
	}
	stored, last := f.index, commands[len(commands)-1].Index
	f.index = last
	if f.mistake == "index stored apart" {
		f.index = stored
		defer func() { f.index = last }()
	}
	if f.mistake == "index in a second transaction" {
		f.index = stored
		err = f.save()
		f.index = last
		return results, multierr.Combine(err, f.save())
	}
	if commands[0].Op%3 == 0 {
		err = f.save()
	}
	return results, err
}

func (f *filed) save() error {
	text, _ := json.Marshal(contents{Values: f.values, Index: f.index})
	defer replicatetest.CrashPoint()
	return os.WriteFile(f.file, text, 0o600)
}

func (f *filed) Sync() error {
	if f.mistake == "no sync" && !f.restored || f.mistake == "restore in memory" && f.restored {
		return nil
	}
	return f.save()
}

func (f *filed) Snapshot(w io.Writer) error {
	c := contents{f.values, f.index, f.file[len(f.file)-9:]}
	if f.mistake == "snapshot without index" {
		c.Index = 0
	}
	return json.NewEncoder(w).Encode(c)
}

func (f *filed) Restore(r io.Reader) error {
	var c contents
	err := json.NewDecoder(r).Decode(&c)
	if f.mistake == "restore merges" {
		maps.Copy(c.Values, f.values)
	}
	f.values, f.index, f.restored = c.Values, c.Index, true
	return err
}

func (f *filed) StateDigest() []byte           { return fmt.Append(nil, f.values) }
func (f *filed) AppliedIndex() (uint64, error) { return f.index, nil }
func (*filed) Close() error                    { return nil }

func filedTest(mistake string) replicatetest.Test[getter] {
	test := storeTest(mistake)
	test.New, test.Open = nil, func(dir string) (getter, error) { return openFiled(dir, mistake) }
	return test
}

func TestTheCorrectMachineOnDiskPasses(t *testing.T) {
	t.Parallel()
	test := filedTest("")
	test.Seeds = max(8, *seeds)
	replicatetest.Run(t, test)
}

func TestEachMistakeOfAMachineOnDiskIsFoundAndNamed(t *testing.T) {
	t.Parallel()
	for mistake, named := range map[string]string{
		"index stored apart":            "not the one that AppliedIndex names",
		"index in a second transaction": "(?s)AppliedIndex names.*crash within ApplyBatch",
		"no sync":                       "when Sync returned",
		"snapshot without index":        "after Restore, expected",
		"restore in memory":             "after Restore and Sync",
		"restore merges":                "restored from a snapshot differs",
		"batch reads old state":         "than the same commands one by one",
	} {
		t.Run(mistake, func(t *testing.T) {
			t.Parallel()
			assert.Regexp(t, named, firstFailure(t, filedTest(mistake), 20))
		})
	}
}

func TestOpenMustReturnADurable(t *testing.T) {
	t.Parallel()
	test := filedTest("")
	test.Open = func(string) (getter, error) { return newStore(""), nil }
	assert.Contains(t, firstFailure(t, test, 1), "no replicate.Durable")
}

// counted counts the frozen states that are not written yet. A store holds a transaction for each.
type counted struct {
	freezer
	pending *int
}

func (c counted) Freeze() func(io.Writer) error {
	*c.pending++
	write := c.freezer.Freeze()
	return func(w io.Writer) error { *c.pending--; return write(w) }
}

func TestEachFreezeIsWritten(t *testing.T) {
	t.Parallel()
	pending := 0
	replicatetest.Run(t, test{
		Seeds: sample(10), Client: submit,
		New: func() getter { return counted{freezer{newStore("")}, &pending} },
	})
	require.Zero(t, pending)
}

// Each start gives a machine the next of some layouts. With two layouts a majority of the founders
// agrees, and the others fetch its state. With many, no two founders have the same snapshot.
// The first command comes late, so that crashes and lost disks hit a state without an index.
func TestFoundersWithoutADigestAgreeUnderFaults(t *testing.T) {
	t.Parallel()
	first, count := replicatetest.Seeds(t, sample(20))
	for seed := first; seed-first < count; seed++ {
		for _, layouts := range []int{2, 1000} {
			test := foundersWithLayouts(layouts)
			failure := replicatetest.Seed(t, test, seed, replicatetest.Controls{}).Failure
			assert.Empty(t, failure, "seed %d with %d layouts", seed, layouts)
		}
	}
}

func foundersWithLayouts(layouts int) replicatetest.Test[replicate.Durable] {
	plain, starts := tallyTest(""), 0
	return replicatetest.Test[replicate.Durable]{
		Open: func(directory string) (replicate.Durable, error) {
			m, err := plain.Open(directory)
			starts++
			m.(*tally).Layout = fmt.Sprintf("%06d", starts%layouts)
			return m, err
		},
		Client: func(c *replicatetest.Client[replicate.Durable]) {
			c.Sleep(12 * time.Second)
			plain.Client(c)
		},
	}
}
