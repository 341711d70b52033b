package vsrtest_test

import (
	"maps"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/vsrtest"
)

// plain returns nodes that have the given variations in every run.
func plain(chosen variations, durable bool) func() vsrtest.Node {
	return func() vsrtest.Node {
		v := &variant{durable: durable}
		return nodeFunc(func(in vsrtest.Input) (vsrtest.Output, error) {
			v.variations = chosen
			return v.Handle(in)
		})
	}
}

func TestTheReportNamesWhatWasNotTested(t *testing.T) {
	t.Parallel()
	report := func(nodes func() vsrtest.Node) string {
		result := run(t, nodes,
			vsrtest.Options{Recovery: vsrtest.Diskless, FirstSeed: 1, Seeds: 12})
		require.True(t, result.Passed(), "%v", result)
		return result.String()
	}
	require.Regexp(t, `not tested: progress with some minorities down \(too few seeds\), lasting `+
		`one-way cuts \(see --one-way\), logs beyond op \d\d+ and`, report(plain(variations{}, false)))
	require.Contains(t, report(plain(variations{}, true)), "not tested: recovery (none completed), ")
	require.Contains(t, report(plain(variations{ownNames: true}, false)),
		`not tested: some directed schedules (no delivered message had the "kind" Prepare or`)
}

// The primary ignores a PrepareOK of an old view, but still counts those that it got in that view.
func TestAcknowledgementsKeptAcrossViewsAreFound(t *testing.T) {
	t.Parallel()
	nodes := func() vsrtest.Node {
		v := &variant{}
		return nodeFunc(func(in vsrtest.Input) (vsrtest.Output, error) {
			v.variations = variations{}
			old := v.oks
			out, err := v.Handle(in)
			if in.Type != vsrtest.Init {
				maps.Copy(v.oks, old)
			}
			return out, err
		})
	}
	var found []string
	for seed := uint64(4); seed <= 52; seed += 4 {
		result := run(t, nodes,
			vsrtest.Options{Replicas: 5, FirstSeed: seed, Seeds: 1})
		if f := result.Violation; f != nil {
			found = append(found, f.Script+": "+f.Rule)
		}
	}
	require.Contains(t, found, "counts_old_oks: commit-on-quorum")
}
