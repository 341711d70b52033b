package replicatetest_test

import (
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/viewstamp/viewstamp/replicate"
	"github.com/viewstamp/viewstamp/replicate/replicatetest"
)

// store is the machine of examples/kv, with a switch for one mistake.
type store struct {
	values  map[string]string
	mistake string
	count   int
}

// change appends to a value, so a command that ran twice shows. Without a tail it is a read.
type change struct{ Key, Tail string }

func (s *store) Apply(c replicate.Command) []byte {
	var add change
	if json.Unmarshal(c.Data, &add) != nil {
		return nil
	}
	s.values[add.Key] += add.Tail
	s.count++
	switch s.mistake {
	case "clock":
		s.values["updated"] = time.Now().String() //nolint:forbidigo // It is the mistake.
	case "coarse clock":
		s.values["updated"] = time.Now().Format(time.DateOnly) //nolint:forbidigo // The same.
	case "time zone":
		s.values["day"] = time.Unix(c.Time.Unix(), 0).Format(time.DateOnly)
	case "map order":
		for key := range s.values {
			s.values["oldest"] = key
		}
	case "omitted field":
		s.values["id"] = strconv.Itoa(s.count)
	case "panic":
		s.values["rate"] = strconv.Itoa(1 / (len(s.values[add.Key])/20%2 - 1))
	}
	return []byte(s.values[add.Key])
}

func (s *store) get(key string) string {
	if _, found := s.values[key]; !found && s.mistake == "read changes state" {
		s.values[key] = ""
	}
	return s.values[key]
}

func (s *store) Snapshot(w io.Writer) error {
	if s.mistake == "gob" {
		return gob.NewEncoder(w).Encode(s.values)
	}
	return json.NewEncoder(w).Encode(s.values)
}

func (s *store) Restore(r io.Reader) error {
	switch s.mistake {
	case "gob":
		return gob.NewDecoder(r).Decode(&s.values)
	case "single read":
		buffer := make([]byte, 256)
		n, _ := r.Read(buffer)
		return json.Unmarshal(buffer[:n], &s.values)
	}
	return json.NewDecoder(r).Decode(&s.values)
}

// freezer is a store whose snapshots are written in the background.
type freezer struct{ *store }

func (f freezer) Freeze() func(io.Writer) error {
	if f.mistake == "freeze without a copy" {
		return f.Snapshot
	}
	return (&store{values: maps.Clone(f.values)}).Snapshot
}

type getter interface {
	replicate.Machine
	get(key string) string
}

func newStore(mistake string) *store {
	return &store{values: map[string]string{}, mistake: mistake}
}

func storeTest(mistake string) replicatetest.Test[getter] {
	return replicatetest.Test[getter]{
		New:    func() getter { return newStore(mistake) },
		Client: func(c *replicatetest.Client[getter]) { operate(c, mistake) },
		Model:  storeModel(),
	}
}

func freezerTest(mistake string) replicatetest.Test[getter] {
	test := storeTest(mistake)
	test.New = func() getter { return freezer{newStore(mistake)} }
	return test
}

func operate(c *replicatetest.Client[getter], mistake string) {
	input := change{Key: strconv.Itoa(c.Rand.IntN(16))}
	if c.Rand.IntN(2) == 0 {
		read := c.Node().Read
		if mistake == "local read" {
			read = c.Node().ReadLocal
		}
		c.Record(input, func() (value any, err error) {
			err = read(c.Context(), func(s getter) { value = s.get(input.Key) })
			return value, err
		})
		return
	}
	input.Tail = fmt.Sprint(c.Rand.IntN(1000), ",")
	command, _ := json.Marshal(input)
	c.Record(input, func() (any, error) {
		value, err := c.Node().Submit(c.Context(), command)
		if mistake == "unknown is retried" && errors.Is(err, replicate.ErrUnknown) {
			if value, err = c.Node().Submit(c.Context(), command); err != nil {
				err = replicate.ErrUnknown
			}
		}
		if mistake == "unknown is failure" && err != nil {
			err = replicate.ErrNotApplied
		}
		return string(value), err
	})
}

func storeModel() *porcupine.Model {
	return &porcupine.Model{
		Init: func() any { return "" },
		Step: func(state, input, output any) (bool, any) {
			next := state.(string) + input.(change).Tail
			return output == nil || output == next, next
		},
		Partition: func(all []porcupine.Operation) (parts [][]porcupine.Operation) {
			byKey := map[string][]porcupine.Operation{}
			for _, o := range all {
				key := o.Input.(change).Key
				byKey[key] = append(byKey[key], o)
			}
			for _, key := range slices.Sorted(maps.Keys(byKey)) {
				parts = append(parts, byKey[key])
			}
			return parts
		},
	}
}
