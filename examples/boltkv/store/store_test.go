package store

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"
	"github.com/viewstamp/viewstamp/replicate"
	"github.com/viewstamp/viewstamp/replicate/replicatetest"
	bolt "go.etcd.io/bbolt"
)

// openUnsynced is for the simulator, which copies the file to crash a machine.
func openUnsynced(directory string) (*Store, error) {
	return open(directory, bolt.Options{NoSync: true, NoGrowSync: true})
}

// audited is a store whose digest also lists its entries. The stored digest alone would stay right
// if entries were lost.
type audited struct{ *Store }

func openAudited(directory string) (audited, error) {
	s, err := openUnsynced(directory)
	return audited{s}, err
}

func (a audited) StateDigest() []byte {
	digest := bytes.Clone(a.Store.StateDigest())
	err := a.db.View(func(tx *bolt.Tx) error {
		return tx.Bucket(bucketValues).ForEach(func(key, value []byte) error {
			digest = fmt.Appendf(digest, " %q=%q", key, value)
			return nil
		})
	})
	if err != nil {
		panic(err) // The simulator reports it.
	}
	return digest
}

// operation appends to a value. Without a tail it is a read.
type operation struct{ key, tail string }

var model = porcupine.Model{
	Init: func() any { return "" },
	Step: func(state, input, output any) (bool, any) {
		next := state.(string) + input.(operation).tail
		return output == nil || output == next, next
	},
	Partition: func(all []porcupine.Operation) [][]porcupine.Operation {
		byKey := map[string][]porcupine.Operation{}
		for _, o := range all {
			key := o.Input.(operation).key
			byKey[key] = append(byKey[key], o)
		}
		return slices.Collect(maps.Values(byKey))
	},
}

func operate(c *replicatetest.Client[audited]) {
	o := operation{key: fmt.Sprint(c.Rand.IntN(16))}
	if c.Rand.IntN(2) == 0 {
		o.tail = fmt.Sprint(c.Rand.IntN(1000), ",")
	}
	c.Record(o, func() (_ any, err error) {
		var value []byte
		if o.tail != "" {
			value, err = c.Node().Submit(c.Context(), Append(o.key, []byte(o.tail)))
			return string(value), err
		}
		err = c.Node().Read(c.Context(), func(s audited) {
			value, err = s.Get(o.key)
			require.NoError(c.T, err)
		})
		return string(value), err
	})
}

func TestTheStoreSurvivesSimulatedFaults(t *testing.T) {
	t.Parallel()
	replicatetest.Run(t, replicatetest.Test[audited]{
		Open: openAudited, Client: operate, Model: &model,
	})
}

func TestAnInvalidCommandChangesOnlyTheIndex(t *testing.T) {
	t.Parallel()
	s, err := openUnsynced(t.TempDir())
	require.NoError(t, err)
	defer func() { require.NoError(t, s.Close()) }()
	empty, value := bytes.Clone(s.StateDigest()), []byte("v")
	for i, data := range [][]byte{
		nil, []byte("x\x00\x01kv"), Put("key", nil)[:4], Put("", value),
		Append(strings.Repeat("k", 1<<16+1), value),
	} {
		require.Empty(t, s.Apply(replicate.Command{Data: data, Index: uint64(i + 1)}))
		require.Equal(t, uint64(i+1), s.index)
		require.Equal(t, empty, s.StateDigest())
	}
}
