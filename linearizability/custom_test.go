package linearizability

import (
	"errors"
	"io"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// ticketModel hands out the numbers from 0, for each input by itself.
var ticketModel = porcupine.Model{
	Init: func() any { return 0 },
	Step: func(state, _, output any) (bool, any) {
		return output == nil || output == state, state.(int) + 1
	},
	Partition: func(all []porcupine.Operation) [][]porcupine.Operation {
		parts := make([][]porcupine.Operation, 2)
		for _, o := range all {
			parts[o.Input.(int)] = append(parts[o.Input.(int)], o)
		}
		return parts
	},
}

func TestOperationsInMemoryAreCheckedAgainstAModel(t *testing.T) {
	t.Parallel()
	for last, want := range map[int]Verdict{1: Linearizable, 2: Linearizable, 3: Violation} {
		source, err := NewSource(ticketModel, []porcupine.Operation{
			{Input: 0, Output: 0, Call: 0, Return: 1},
			{Input: 1, Output: 0, Call: 2, Return: 3},
			{Input: 1, Call: 4, Return: math.MaxInt64},
			{Input: 1, Output: last, Call: 5, Return: 6},
		})
		require.NoError(t, err)
		result, err := source.Check(t.Context(), CheckOptions{})
		require.NoError(t, err)
		assert.Equal(t, want, result.Verdict)
		require.NoError(t, result.WriteHTML(io.Discard))
		if want == Violation {
			assert.EqualValues(t, 3, result.Witness.First.ID)
		}
		limited, err := source.Check(t.Context(), CheckOptions{StepsMax: 1})
		require.NoError(t, err)
		assert.Equal(t, StopSteps, limited.Stop)
	}
	_, err := NewSource(porcupine.Model{}, nil)
	require.ErrorContains(t, err, "needs Init")
}

func TestAPartitionGetsTheCallersMetadata(t *testing.T) {
	t.Parallel()
	model := ticketModel
	model.Partition = func(all []porcupine.Operation) [][]porcupine.Operation {
		parts := map[any][]porcupine.Operation{}
		for _, o := range all {
			parts[o.Metadata] = append(parts[o.Metadata], o)
		}
		return slices.Collect(maps.Values(parts))
	}
	for last, want := range map[int]Verdict{1: Linearizable, 0: Violation} {
		result, err := CheckModel(t.Context(), model, []porcupine.Operation{
			{Output: 0, Call: 0, Return: 1, Metadata: "x"},
			{ClientId: 1, Output: 0, Call: 0, Return: 1, Metadata: "y"},
			{Output: last, Call: 2, Return: 3, Metadata: "y"},
		})
		require.NoError(t, err)
		assert.Equal(t, want, result.Verdict)
	}
}

func TestAPartitionMayChangeOperationsThatHaveMetadata(t *testing.T) {
	t.Parallel()
	model := ticketModel
	model.Partition = func(all []porcupine.Operation) [][]porcupine.Operation {
		for i := range all {
			all[i].ClientId += 10
		}
		return ticketModel.Partition(all)
	}
	result, err := CheckModel(t.Context(), model, []porcupine.Operation{
		{Input: 0, Output: 0, Call: 0, Return: 1, Metadata: "x"},
		{ClientId: 1, Input: 1, Output: 0, Call: 0, Return: 1, Metadata: "y"},
	})
	require.NoError(t, err)
	assert.Equal(t, Linearizable, result.Verdict)
}

func TestOperationsWithoutClientIdsAreNotOneClients(t *testing.T) {
	t.Parallel()
	for client, want := range map[int]Verdict{0: Linearizable, 1: Violation} {
		result, err := CheckModel(t.Context(), ticketModel, []porcupine.Operation{
			{ClientId: client, Input: 0, Output: 1, Call: 0, Return: 5},
			{ClientId: client, Input: 0, Output: 0, Call: 5, Return: 9},
		})
		require.NoError(t, err)
		assert.Equal(t, want, result.Verdict)
	}
}

func TestAFileIsConvertedForAModel(t *testing.T) {
	t.Parallel()
	convert := func(c Call) (any, any, error) {
		if c.F != "take" {
			return nil, nil, errors.New("unknown operation")
		}
		return 0, int(c.Output.(int64)), nil
	}
	options := LoadOptions{Custom: &CustomModel{Model: ticketModel, Convert: convert}}
	const take = `{"client":0,"id":0,"kind":"take","output":1,"call":1,"return":2}`
	assert.Equal(t, Violation, checkText(t, take, options, CheckOptions{}).Verdict)
	text := sequential("take nil | 0", "give 1")
	_, err := LoadFrom(t.Context(), strings.NewReader(text), "h", options)
	require.EqualError(t, err, "h:3: unknown operation")
}

func TestEventsArePairedAndPartitioned(t *testing.T) {
	t.Parallel()
	call := func(id int) porcupine.Event { return porcupine.Event{Id: id, Value: 0} }
	done := func(id int) porcupine.Event {
		return porcupine.Event{Id: id, Kind: porcupine.ReturnEvent, Value: 0}
	}
	model, events := ticketModel, []porcupine.Event{call(7), done(7), call(3), done(3)}
	result, err := CheckModel(t.Context(), model, events)
	require.NoError(t, err)
	assert.Equal(t, Violation, result.Verdict)
	model.PartitionEvent = func(all []porcupine.Event) [][]porcupine.Event {
		return [][]porcupine.Event{all[:2], all[2:]}
	}
	result, err = CheckModel(t.Context(), model, events)
	require.NoError(t, err)
	assert.Equal(t, Linearizable, result.Verdict)

	for want, events := range map[string][]porcupine.Event{
		"event 1 is a second call with Id 7":         {call(7), call(7)},
		"event 0 is a return, but no call with Id 7": {done(7)},
		"event 2 is a return, but no call with Id 7": {call(7), done(7), done(7)},
		"event 0, the call with Id 7, has no return": {call(7)},
	} {
		_, err := CheckModel(t.Context(), model, events)
		require.ErrorContains(t, err, want)
	}
}

func TestOnlyADescriptionInHTMLLosesItsTags(t *testing.T) {
	t.Parallel()
	for description, want := range map[string]string{
		`<ul title="a>b"><li><b>k</b>: 1</li><li>&lt;none&gt; <nil></li></ul>`: "k: 1 <none> <nil>",
		"rev 7<br/>empty":                                               "rev 7 empty",
		"<style>p {top: 0}</style><P>open</P>":                          "open",
		`<span title="x">the leader's value</span> isn't set`:           "the leader's value isn't set",
		`<svg width="9"><rect x="0"/><text y="15">value 0</text></svg>`: "value 0",
		"<label>v</label><kbd>0</kbd>":                                  "v 0",
		"<ul><li>a<li>b":                                                "a b",
	} {
		assert.Equal(t, want, withoutMarkup(description))
	}
	for _, text := range []string{
		"get -> <nil>", `put("<b>x</b>")`, "<a b>  &amp;", "a<b, c>d", "put('<b>x</b>')",
	} {
		assert.Equal(t, text, withoutMarkup(text))
	}
}
