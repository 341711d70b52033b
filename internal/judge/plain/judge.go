package plain

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/anishathalye/porcupine"

	"github.com/viewstamp/viewstamp/linearizability/history"
)

// searchStepsEach bounds Porcupine's search of a key, in steps for each operation. That decides
// most keys, and adds a few percent to the time of a seed.
const searchStepsEach = 32

// Counts says for how many objects, such as keys, each judge has reached a verdict.
type Counts struct {
	// Objects counts all objects.
	Objects int
	// Checked counts those that package linearizability has decided.
	Checked int
	// Replayed counts those whose order a plain model has accepted.
	Replayed int
	// Searched counts those that Porcupine has decided.
	Searched int
}

// Add adds other counts.
func (c *Counts) Add(other Counts) {
	c.Objects += other.Objects
	c.Checked += other.Checked
	c.Replayed += other.Replayed
	c.Searched += other.Searched
}

// AddFigures adds the counts to the figures of a report, and returns those.
func AddFigures[N int | float64](figures map[string]N, c Counts) map[string]N {
	figures["objects"] = N(c.Objects)
	figures["objects_checked"] = N(c.Checked)
	figures["objects_replayed"] = N(c.Replayed)
	figures["objects_by_porcupine"] = N(c.Searched)
	return figures
}

// Judge gives each key of a history to Porcupine, and replays the keys that the checker has passed.
// orders has the order of each of those keys, and points into the history.
//
// Errors: the history is not linearizable, an order is no linearization, or there is no plain
// model.
func Judge(h *history.History, orders map[string][]*history.Operation) (c Counts, _ error) {
	model, known := models[h.Model]
	if !known {
		return c, fmt.Errorf("there is no plain model %s", h.Model)
	}
	keys := byKey(h)
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		operations := keys[key]
		c.Objects++
		if order, isPassed := orders[key]; isPassed {
			c.Checked++
			if err := replayKey(model, operations, order); err != nil {
				return c, fmt.Errorf("the checker has passed the key %q, but %w", key, err)
			}
			c.Replayed++
		}
		result := Search(model, operations, searchStepsEach*len(operations))
		if result != porcupine.Unknown {
			c.Searched++
		}
		if result == porcupine.Illegal {
			return c, fmt.Errorf("the checker has found no violation in the key %q, but Porcupine has", key)
		}
	}
	return c, nil
}

func replayKey(
	model porcupine.Model, operations []porcupine.Operation, order []*history.Operation,
) error {
	places := make(map[*history.Operation]int, len(order))
	for place, o := range order {
		places[o] = place
	}
	return cmp.Or(checkMonotonic(operations),
		Replay(model, operations, func(o *porcupine.Operation) (int, bool) {
			place, found := places[recorded(o.Input)]
			return place, found
		}))
}

// byKey returns the operations of each key, sorted by call. It leaves out the reads without an
// answer. The input of each operation is its *history.Operation.
func byKey(h *history.History) map[string][]porcupine.Operation {
	reads := []history.Kind{
		history.Read, history.Poll, history.GetOffset, history.Lookup, history.NameOf,
	}
	keys := map[string][]porcupine.Operation{}
	for i := range h.Operations {
		o := &h.Operations[i]
		converted := porcupine.Operation{ClientId: o.Client, Input: o, Call: o.Call, Return: o.Return}
		if o.Open {
			converted.Return = math.MaxInt64
		}
		if isAnswered := !o.Open && !o.Output.Unknown; isAnswered || !slices.Contains(reads, o.Kind) {
			keys[o.Key] = append(keys[o.Key], converted)
		}
	}
	for _, operations := range keys {
		slices.SortStableFunc(operations, func(a, b porcupine.Operation) int {
			return cmp.Compare(a.Call, b.Call)
		})
	}
	return keys
}

// checkMonotonic checks the one rule that is not about an order: a serializable poll does not see
// the log end before a record that its client has seen. The operations are sorted by call.
func checkMonotonic(operations []porcupine.Operation) error {
	seen := map[int]int64{}
	for i := range operations {
		o := recorded(operations[i].Input)
		got := int64(len(o.Output.Values))
		end := o.Input.Number.Value + got
		seesEnd := o.Input.Level == history.LevelSerializable && got < o.Input.Max.Value
		if seesEnd && end < seen[o.Client] {
			return fmt.Errorf("%s sees a shorter log than that client has seen", label(&operations[i]))
		}
		if got > 0 {
			seen[o.Client] = max(seen[o.Client], end)
		}
	}
	return nil
}
