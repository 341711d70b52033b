package runner

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestJudge(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		statuses []Status
		want     Status
	}{
		"one failure outweighs everything":     {[]Status{Passed, Undecided, Failed, Skipped}, Failed},
		"undecided is not passed":              {[]Status{Passed, Undecided, Skipped}, Undecided},
		"what was skipped stops nobody":        {[]Status{Passed, Skipped}, Passed},
		"but skipping all is not passing":      {[]Status{Skipped, Skipped}, Skipped},
		"and no check at all is no pass":       {nil, Skipped},
		"all passed":                           {[]Status{Passed, Passed}, Passed},
		"undecided and nothing else":           {[]Status{Undecided}, Undecided},
		"a failure beside an undecided search": {[]Status{Undecided, Failed}, Failed},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var checks []Check
			for _, status := range tc.statuses {
				checks = append(checks, Check{Status: status})
			}
			require.Equal(t, tc.want, Judge(checks))
		})
	}
}

func TestAReasonIsOneLine(t *testing.T) {
	t.Parallel()
	c := Errored("a/b", EngineGo, "viewstamp verify", errors.New("line one\n\tline two"))
	require.Equal(t, Failed, c.Status)
	require.Equal(t, "line one line two", c.Reason)
	require.NotNil(t, c.Figures)
}
