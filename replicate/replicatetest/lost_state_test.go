package replicatetest_test

import (
	"encoding/json"
	"fmt"
	"hash/crc64"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/replicate"
	"github.com/viewstamp/viewstamp/replicate/replicatetest"
)

// tally is a machine on disk whose commands have no results, so only its state can show a mistake.
// "+k" counts the key k, and "-k" removes it.
type tally struct {
	// Counts is the state.
	Counts map[string]int
	// Index is that of the last command.
	Index uint64
	// Digest is stored with the index, and depends only on the commands.
	Digest uint64
	// Layout is no part of the state.
	Layout string
	// file has the exported fields.
	file string
	// traits names the machine's mistakes and its kind of layout.
	traits string
}

func (m *tally) is(trait string) bool { return strings.Contains(m.traits, trait) }

// note adds to the layout if the machine has a trait.
func (m *tally) note(trait, text string) {
	if m.is(trait) {
		m.Layout += text
	}
}

func (m *tally) ApplyBatch(batch []replicate.Command) ([][]byte, error) {
	if m.is("dirty flag") {
		m.Layout = "dirty"
		if err := m.Sync(); err != nil {
			return nil, err
		}
		m.Layout = ""
	}
	before := maps.Clone(m.Counts)
	for i, c := range batch {
		switch key := string(c.Data[1:]); {
		case m.is("batch ends early") && i > 0, m.is("batch skips one") && i == 1:
		case c.Data[0] == '+':
			m.Counts[key]++
		case m.is("tombstones"):
			m.Counts[key] = 0
		case m.Counts[key] > 0:
			delete(m.Counts, key)
			m.note("free pages", "f")
		}
		m.note("journal", string(c.Data))
	}
	if m.is("two transactions") {
		if err := m.Sync(); err != nil {
			return nil, err
		}
	}
	m.note("counts transactions", "t")
	m.Index = batch[len(batch)-1].Index
	for _, c := range batch {
		if m.is("chained digest") {
			m.Digest = crc64.Update(m.Digest, crc64.MakeTable(crc64.ECMA), c.Data)
		} else if m.is("digest") {
			m.Digest++
		}
	}
	if m.is("index first") {
		early := *m
		early.Counts = before
		if err := early.Sync(); err != nil {
			return nil, err
		}
	}
	return make([][]byte, len(batch)), nil
}

func (m *tally) Restore(r io.Reader) error {
	clear(m.Counts)
	err := json.NewDecoder(r).Decode(m)
	switch {
	case m.is("restore loses all"):
		clear(m.Counts)
	case m.is("restore loses one") && len(m.Counts) > 0:
		delete(m.Counts, slices.Sorted(maps.Keys(m.Counts))[0])
	case m.is("restore loses key a"):
		delete(m.Counts, "a")
	case m.is("tombstones"):
		maps.DeleteFunc(m.Counts, func(_ string, count int) bool { return count == 0 })
	case m.is("free pages"), m.is("journal"):
		m.Layout = ""
	}
	m.note("counts restores", "r")
	return err
}

func (m *tally) Sync() error {
	stored := *m
	if m.is("file loses all") {
		stored.Counts = map[string]int{}
	}
	text, _ := json.Marshal(stored)
	defer replicatetest.CrashPoint()
	return os.WriteFile(m.file, text, 0o600)
}

func (*tally) Apply(replicate.Command) []byte  { panic("the node calls ApplyBatch") }
func (m *tally) Snapshot(w io.Writer) error    { return json.NewEncoder(w).Encode(m) }
func (m *tally) AppliedIndex() (uint64, error) { return m.Index, nil }
func (*tally) Close() error                    { return nil }

type digestedTally struct{ *tally }

func (m digestedTally) StateDigest() []byte {
	if m.is("computed") {
		return fmt.Append(nil, m.Counts)
	}
	return fmt.Append(nil, m.Digest)
}

func tallyTest(traits string) replicatetest.Test[replicate.Durable] {
	return replicatetest.Test[replicate.Durable]{
		Seeds: 1,
		Open: func(directory string) (_ replicate.Durable, err error) {
			m := &tally{Counts: map[string]int{}, file: filepath.Join(directory, "state"), traits: traits}
			if text, unread := os.ReadFile(m.file); unread == nil {
				err = json.Unmarshal(text, m)
			}
			if m.is("digest") {
				return digestedTally{m}, err
			}
			return m, err
		},
		Client: func(c *replicatetest.Client[replicate.Durable]) {
			command := []byte{"++-"[c.Rand.IntN(3)], byte('a' + c.Rand.IntN(8))}
			_, _ = c.Node().Submit(c.Context(), command)
		},
	}
}

func TestADigestFromTheRowsShowsEachLoss(t *testing.T) {
	t.Parallel()
	const batch, restore, reopen = "one by one", "restored from a snapshot", "AppliedIndex names"
	for mistake, named := range map[string]string{
		"restore loses all": restore, "restore loses one": restore, "restore loses key a": restore,
		"file loses all": reopen, "two transactions": reopen, "index first": reopen,
		"batch ends early": batch, "batch skips one": batch,
	} {
		t.Run(mistake, func(t *testing.T) {
			t.Parallel()
			if testing.Short() && mistake != "restore loses all" {
				t.Skip("long; it runs without -short")
			}
			assert.Contains(t, firstFailure(t, tallyTest(mistake+", computed digest"), 3), named)
		})
	}
}

// The machines that lose rows are wrong, but their snapshots differ as those with tombstones do.
func TestOtherBytesAloneAreReportedAndDoNotFail(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	for traits, note := range map[string]string{
		"tombstones":                        "undecided",
		"dirty flag, computed digest":       "differs after a CrashPoint",
		"dirty flag, chained digest":        "differs after a CrashPoint",
		"tombstones, chained digest":        "differs after Restore",
		"journal, chained digest":           "differs after Restore",
		"restore loses all":                 "undecided",
		"file loses all":                    "undecided",
		"batch ends early":                  "undecided",
		"restore loses all, chained digest": "differs after Restore",
	} {
		run := replicatetest.Seed(t, tallyTest(traits), 0, replicatetest.Controls{})
		assert.Empty(t, run.Failure, traits)
		assert.Contains(t, run.Summary, note, traits)
	}
}

func TestALayoutIsNoMistake(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	for _, layout := range []string{
		"", "counts transactions", "counts restores", "free pages", "journal",
	} {
		for seed := range uint64(2) {
			plain := replicatetest.Seed(t, tallyTest(layout), seed, replicatetest.Controls{})
			assert.Empty(t, plain.Failure, layout)
			assert.Equal(t, layout != "", strings.HasPrefix(plain.Summary, "undecided"), layout)
			assert.NotContains(t, plain.Summary, "stored digest", layout)
			digested := replicatetest.Seed(t, tallyTest(layout+", digest"), seed, replicatetest.Controls{})
			assert.Empty(t, digested.Failure, layout)
			assert.NotContains(t, digested.Summary, "undecided", layout)
		}
	}
}

func TestATestThatMayBeUndecidedEndsAsSkipped(t *testing.T) {
	t.Parallel()
	var inner *testing.T
	returned := false
	t.Cleanup(func() {
		assert.True(t, inner.Skipped())
		assert.True(t, returned, "the test's own checks after Run still run")
	})
	t.Run("user", func(t *testing.T) {
		t.Parallel()
		inner = t
		test := tallyTest("counts restores")
		test.AllowUndecided = true
		replicatetest.Run(t, test)
		returned = true
	})
}

// Run fails its test, so that test runs in a process of its own.
func TestATestThatCannotCompareStatesFails(t *testing.T) {
	t.Parallel()
	const variable = "REPLICATETEST_TRAITS"
	if traits := os.Getenv(variable); traits != "" {
		replicatetest.Run(t, tallyTest(traits))
		return
	}
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), variable+"=restore loses all")
	output, err := child.CombinedOutput()
	require.Error(t, err, "%s", output)
	assert.Contains(t, string(output), "the result is undecided")
}
