package refine

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/model/explore"
)

func mustCheck(t *testing.T, b Bounds, o explore.Options) *Result {
	t.Helper()
	r, err := Check(t.Context(), b, o)
	require.NoError(t, err)
	return r
}

// requireRefinement searches within each of the bounds, and requires a complete search that passes.
func requireRefinement(t *testing.T, all []Bounds) {
	t.Helper()
	for _, b := range all {
		t.Run(b.String(), func(t *testing.T) {
			t.Parallel()
			r := mustCheck(t, b, explore.Options{Workers: 1})
			require.Nil(t, r.Violation, "%s", r.Story)
			require.True(t, r.Complete)
			require.Empty(t, r.Missing, "actions of the specification that no core took")
			for _, u := range r.Untaken {
				assert.NotEmpty(t, u.Why, u.Branch)
			}
		})
	}
}

func TestCoresRefineTheModel(t *testing.T) {
	longtest.Skip(t)
	t.Parallel()
	requireRefinement(t, []Bounds{
		{Replicas: 3, Requests: 1, Views: 1},
		{Replicas: 3, Requests: 1, Views: 1, Crashes: 1},
		{Replicas: 3, Requests: 2, Crashes: 1},
	})
}

// Each defect of a core is found where the bounds can show it, and the story names its steps.
func TestADefectOfTheCoreIsFound(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		defect string
		bounds Bounds
		says   string
		states int
	}{
		{"stall_is_pipeline", Bounds{Requests: 1, Views: 1}, "BecomePrimary", 12},
		{"narrow_repair", Bounds{Requests: 1, Views: 1}, "NoStall", 12},
		{"volatile_view", Bounds{Requests: 1, Views: 1, Crashes: 1}, "Restart", 3},
		{"send_first", Bounds{Requests: 1, Views: 1, Crashes: 1}, "R1", 2},
		{"no_nonce", Bounds{Requests: 1, Views: 1, Crashes: 1}, "ReceiveStartView", 10},
		{"start_hollow", Bounds{Requests: 1, Views: 1}, "BecomePrimary", 9},
		{"longest_log", Bounds{Requests: 1, Views: 2}, "MergeVotes", 16},
	} {
		t.Run(tc.defect, func(t *testing.T) {
			t.Parallel()
			defect, err := vsr.ParseDefect(tc.defect)
			require.NoError(t, err)
			tc.bounds.Replicas, tc.bounds.Defects = 3, defect
			r := mustCheck(t, tc.bounds, explore.Options{Workers: 1})
			require.NotNil(t, r.Violation)
			require.LessOrEqual(t, len(r.Violation.Path), tc.states)
			require.Contains(t, r.Violation.Reason, tc.says)
			require.Contains(t, r.Story, "1  initial state")
		})
	}
}

// idle reports whether a replica has done what the reduced search does in one step.
func (m *member) idle() bool {
	return len(m.reads) == 0 && len(m.checkpointing.reads) == 0 &&
		(len(m.writes) == 0 || m.rebases(m.writes[0]))
}

// projections returns what the replicas show in all states that a search reaches.
func projections(t *testing.T, b Bounds) map[string]bool {
	t.Helper()
	s, err := newSystem(b)
	require.NoError(t, err)
	m := s.model()
	seen, mutex := map[string]bool{}, sync.Mutex{}
	m.Always = append(m.Always, explore.Property[*cluster]{
		Name: "seen", Check: func(c *cluster) error {
			var text strings.Builder
			for _, member := range c.members {
				if b.Checkpoints > 0 && !member.idle() {
					return nil // the unreduced search shows what is between a step and its writes
				}
				state := member.state
				state.Incarnation = wire.Incarnation{} // boots that nobody saw are counted in it
				fmt.Fprintf(&text, "%+v\n", state)
				if b.Checkpoints > 0 {
					fmt.Fprintf(&text, "%+v\n", member.core.Footing())
				}
			}
			mutex.Lock()
			defer mutex.Unlock()
			seen[text.String()] = true
			return nil
		},
	})
	r, err := explore.Check(t.Context(), m, explore.Options{Workers: 1})
	require.NoError(t, err)
	require.True(t, r.Complete, "%v", r)
	return seen
}

// The reductions of doc.go lose nothing: without them the replicas show the same.
func TestTheReducedSearchShowsWhatTheUnreducedShows(t *testing.T) {
	longtest.Skip(t)
	t.Parallel()
	for _, b := range []Bounds{
		{Replicas: 3, Requests: 1},
		{Replicas: 3, Views: 1},
		{Replicas: 3, Crashes: 1},
		{Replicas: 3, Views: 1, Crashes: 1},
		{Replicas: 2, Requests: 1, Checkpoints: 1, Suffix: 1},
		{Replicas: 2, Requests: 1, Checkpoints: 1, Suffix: 1, Crashes: 1},
	} {
		t.Run(b.String(), func(t *testing.T) {
			t.Parallel()
			requireEqualProjections(t, b)
		})
	}
}

// The same where somebody fetches a checkpoint, which takes a minute: make test-unreduced.
func TestTheReducedSearchShowsWhatTheUnreducedShowsOfTransfers(t *testing.T) {
	t.Parallel()
	if os.Getenv("VIEWSTAMP_UNREDUCED") == "" {
		t.Skip("VIEWSTAMP_UNREDUCED is not set")
	}
	requireEqualProjections(t, fetching(Bounds{}))
}

// requireEqualProjections compares the reduced search with the unreduced one. If they differ, it
// says by how much, and by what for example.
func requireEqualProjections(t *testing.T, b Bounds) {
	t.Helper()
	reduced := projections(t, b)
	b.Full = true
	full := projections(t, b)
	for _, pair := range [][2]map[string]bool{{full, reduced}, {reduced, full}} {
		missing := slices.DeleteFunc(slices.Sorted(maps.Keys(pair[0])),
			func(state string) bool { return pair[1][state] })
		if len(missing) > 0 {
			t.Fatalf("%d of %d states only in one, such as\n%s", len(missing), len(pair[0]), missing[0])
		}
	}
}

func TestTheUnreducedSearchFindsTheSameDefects(t *testing.T) {
	t.Parallel()
	for _, defect := range []vsr.Defects{vsr.DefectVolatileView, vsr.DefectNoNonce} {
		b := Bounds{Replicas: 3, Views: 1, Crashes: 1, Defects: defect}
		reduced := mustCheck(t, b, explore.Options{Workers: 1})
		b.Full = true
		full := mustCheck(t, b, explore.Options{Workers: 1})
		require.NotNil(t, reduced.Violation)
		require.NotNil(t, full.Violation)
	}
}
