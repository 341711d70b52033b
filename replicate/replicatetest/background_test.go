package replicatetest_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/replicate"
	"github.com/viewstamp/viewstamp/replicate/replicatetest"
)

// compacting is like a log-structured store. Its file "current" names the table that has the state.
// After each Sync, a goroutine moves the state from table to table, and removes the old ones.
type compacting struct {
	digestedTally
	directory string
	// tables counts the tables that have been written.
	tables int
	// background has that goroutine, and failure its error.
	background sync.WaitGroup
	failure    error
}

func (c *compacting) table(number int) string {
	return filepath.Join(c.directory, fmt.Sprint("table", number))
}

// rewrite puts a state into a new table. A crash at any point leaves a whole table that is current.
func (c *compacting) rewrite(state []byte) error {
	c.tables++
	current := filepath.Join(c.directory, "current")
	return multierr.Combine(os.WriteFile(c.table(c.tables), state, 0o600),
		os.WriteFile(current+".new", fmt.Append(nil, c.tables), 0o600),
		os.Rename(current+".new", current), os.RemoveAll(c.table(c.tables-1)))
}

func (c *compacting) Sync() (err error) {
	c.background.Wait()
	state, _ := json.Marshal(c.tally)
	if !c.is("sync returns early") {
		err = c.rewrite(state)
	}
	c.background.Go(func() {
		if c.is("timer") {
			time.Sleep(time.Millisecond) //nolint:forbidigo // It is simulated.
		}
		for range 3 {
			multierr.AppendInto(&c.failure, c.rewrite(state))
		}
	})
	return err
}

func (c *compacting) Close() error {
	c.background.Wait()
	return c.failure
}

func (c *compacting) load() error {
	current, err := os.ReadFile(filepath.Join(c.directory, "current"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err = multierr.Combine(err, json.Unmarshal(current, &c.tables)); err != nil {
		return err
	}
	state, err := os.ReadFile(c.table(c.tables))
	return multierr.Combine(err, json.Unmarshal(state, c.tally))
}

func compactingTest(traits string) replicatetest.Test[replicate.Durable] {
	test := tallyTest("")
	test.Open = func(directory string) (replicate.Durable, error) {
		rows := &tally{Counts: map[string]int{}, traits: traits + ", computed digest"}
		c := &compacting{digestedTally: digestedTally{rows}, directory: directory}
		return c, c.load()
	}
	return test
}

func TestAStoreThatCompactsInTheBackgroundPasses(t *testing.T) {
	t.Parallel()
	test := compactingTest("")
	test.Seeds = sample(10)
	replicatetest.Run(t, test)
}

func TestASyncThatLeavesItsWritesToTheBackgroundFails(t *testing.T) {
	t.Parallel()
	for _, traits := range []string{"sync returns early", "sync returns early, timer"} {
		failure := firstFailure(t, compactingTest(traits), 20)
		assert.Regexp(t, "when Sync returned|after Restore and Sync", failure, traits)
	}
}
