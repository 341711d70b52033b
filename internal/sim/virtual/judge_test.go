package virtual

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/judge/histgen"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

func TestEachKeyOfAPassHasItsOrderReplayed(t *testing.T) {
	t.Parallel()
	for _, model := range []lin.Model{lin.Register, lin.Offsets, lin.Partition} {
		for seed := range uint64(20) {
			h, err := histgen.Generate(histgen.Options{
				Seed: seed, Model: model, Operations: 60, Clients: 3, Keys: 2, UnknownShare: 0.05,
				Plant: histgen.PlantNone,
			})
			require.NoError(t, err)
			found, err := Judge(h)
			require.NoError(t, err)
			assert.Empty(t, found.Violation+found.Undecided, "%s, seed %d", model, seed)
			assert.Equal(t, 2, found.Counts.Replayed, "%s, seed %d", model, seed)
		}
	}
}

// Each of these is a violation that one line of the checker alone notices. Without that line the
// second judge must find it.
func TestAFalsifiedHistoryFails(t *testing.T) {
	t.Parallel()
	a, b := lin.Input{Value: lin.Text("a")}, lin.Input{Value: lin.Text("b")}
	swap := lin.Input{From: a.Value, To: a.Value}
	poll := lin.Input{Number: lin.Int(0), Max: lin.Int(9)}
	got := func(values ...string) lin.Output { return lin.Output{Values: values} }
	for model, operations := range map[lin.Model][]lin.Operation{
		lin.Register: {
			{Kind: lin.Write, Input: a, Call: 1, Return: 2},
			{Kind: lin.CAS, Input: swap, Output: lin.Output{OK: true}, Call: 3, Return: 4},
			{Kind: lin.Read, Call: 5, Return: 6},
		},
		lin.Partition: {
			{Kind: lin.Append, Input: a, Output: lin.Output{Number: lin.Int(0)}, Call: 1, Return: 2},
			{Kind: lin.Append, Input: b, Output: lin.Output{Number: lin.Int(1)}, Call: 3, Return: 9},
			{Kind: lin.Poll, Input: poll, Output: got("a", "b"), Call: 4, Return: 5},
			{Kind: lin.Poll, Input: poll, Output: got("a"), Call: 6, Return: 7},
		},
	} {
		for i := range operations {
			operations[i].Client = i
		}
		found, err := Judge(&lin.History{Model: model, Unit: lin.Steps, Operations: operations})
		require.NoError(t, err)
		t.Log(found.Violation)
		assert.NotEmpty(t, found.Violation, model)
	}
}
