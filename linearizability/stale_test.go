package linearizability

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// oneClient returns a history of one client, from calls such as "write 1" and "cas [1 2]".
func oneClient(t *testing.T, calls ...string) *Source {
	t.Helper()
	var text strings.Builder
	for _, call := range calls {
		f, value, _ := strings.Cut(call, " ")
		for _, kind := range []string{"invoke", "ok"} {
			fmt.Fprintf(&text, "{:process 0, :type :%s, :f :%s, :value %s}\n", kind, f, value)
		}
	}
	source, err := LoadFrom(t.Context(), strings.NewReader(text.String()), "h.edn", LoadOptions{})
	require.NoError(t, err)
	return source
}

func TestTheWitnessOfAStaleSwapHasTheWritesThatMakeItStale(t *testing.T) {
	t.Parallel()
	for _, stale := range []string{"cas [119 119]", "cas [119 3]"} {
		result, err := oneClient(t, "write 119", "write 121", "cas [121 121]", stale).
			Check(t.Context(), CheckOptions{})
		require.NoError(t, err)
		require.Equal(t, Violation, result.Verdict)
		assert.Len(t, result.Witness.Operations, 3, stale)
	}
}

func TestAllNotesShareOneBudget(t *testing.T) {
	t.Parallel()
	source := oneClient(t, "write 1", "write 2", "read 1")
	builds := 0
	slow := rereading{flags: "--slow", build: func() (*History, error) {
		builds++
		time.Sleep(2 * notesTimeFloor) //nolint:forbidigo // The budget is a real time.
		return source.History, nil
	}}
	source.rereadings = []rereading{slow, slow, slow}
	result, err := source.Check(t.Context(), CheckOptions{})
	require.NoError(t, err)
	assert.Equal(t, Violation, result.Verdict)
	assert.LessOrEqual(t, builds, 1)
}
