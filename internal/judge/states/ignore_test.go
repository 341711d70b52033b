package states

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

func TestAnIgnoredDeviationNeitherHidesNorCausesAnother(t *testing.T) {
	t.Parallel()
	const (
		commit = "0 n 0 a 0 Prepare; 2 n 0 a 0 PrepareOK; 0 n 0 a 1;" // Lines 2 to 4.
		repeat = commit + "0 n 0 a,a 1 Prepare;"
		// Lines 2 to 4. Replica 2 drops an op that it has acknowledged.
		loss = "0 n 0 a 0 Prepare; 2 n 0 a 0 PrepareOK; 2 n 0 - 0;"
	)
	for _, c := range []struct{ steps, excused, deviation string }{
		{repeat + "2 n 0 a,a 1 PrepareOK", "client-table:5", ""},
		{repeat + "2 n 0 - 0", "client-table:5", "keep-acknowledged-ops:6"},
		{commit + "2 n 2 a 0 StartView; 0 n 2 a 1 PrepareOK", "view-start:5", ""},
		{commit + "2 n 2 a,a 0 StartView", "view-start:5", "client-table:5"},
		{commit + "2 n 2 a 0 StartView; 2 n 0 a 0", "view-start:5", "vote-binds:6"},
		{commit + "0 n 0 a,b 1; 0 n 0 a,c,c 1", "primary-appends:6", "client-table:6"},
		{commit + "2 n 0 b 0", "backup-follows-primary:5", "keep-acknowledged-ops:5"},
		{commit + "2 n 0 a,c 0 PrepareOK; 2 n 0 a 0", "backup-follows-primary:5", ""},
		{loss + "2 v 1 - 0 DoViewChange; 1 n 1 - 0 StartView", "keep-acknowledged-ops:4", ""},
		{loss + "1 n 1 - 0 StartView", "keep-acknowledged-ops:4", "view-start:5"},
		{commit + "2 r 0 - 0; 2 v 1 - 0 DoViewChange; 2 v 2 - 0 DoViewChange", "recover-first:6", ""},
	} {
		ignored, _, _ := strings.Cut(c.excused, ":")
		v, err := CheckRecording(strings.NewReader(record(c.steps)), "r", ignored)
		require.NoError(t, err)
		require.Nil(t, v.Violation, c.steps)
		require.Equal(t, c.excused, lists.Join(v.Excused, " ", rule), c.steps)
		require.Equal(t, c.deviation, rule(v.Deviation), c.steps)
	}
}
