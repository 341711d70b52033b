package replicatetest_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/replicate"
	"github.com/viewstamp/viewstamp/replicate/replicatetest"
)

// watched tells a watcher of each command, with the index that the machine had before it.
type watched struct {
	digestedTally
	notify func(previous uint64, c replicate.Command)
}

func (w watched) ApplyBatch(batch []replicate.Command) ([][]byte, error) {
	previous := w.Index
	for _, c := range batch {
		w.notify(previous, c)
		previous = c.Index
	}
	return w.digestedTally.ApplyBatch(batch)
}

func TestEachCopyOfAMachineGetsTheSameCommandAfterAnIndex(t *testing.T) {
	t.Parallel()
	var following map[uint64]replicate.Command
	notify := func(previous uint64, c replicate.Command) {
		if first, seen := following[previous]; seen && !t.Failed() {
			assert.Equal(t, first, c)
		}
		following[previous] = c
	}
	plain := tallyTest("chained digest")
	replicatetest.Run(t, replicatetest.Test[replicate.Durable]{
		Seeds: sample(3), Client: plain.Client,
		Setup: func() { following = map[uint64]replicate.Command{} },
		Open: func(directory string) (replicate.Durable, error) {
			m, err := plain.Open(directory)
			return watched{m.(digestedTally), notify}, err
		},
	})
}
