package diskfaults

import (
	"path"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/judge/diskimage"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// R15. The opposite of each boot's finding is the negative control.
func TestEachMissingFileIsProofOfLostWritesAndNoCrashIs(t *testing.T) {
	t.Parallel()
	filesTried := 0
	played(t, "persisted", func(r *run, name string) {
		if name != "within a checkpoint" {
			return
		}
		now := r.image()
		judge := func(f *fault, opposite error) {
			trial, disk := r.newTrial(f, now, 0)
			defer trial.end()
			trial.boot()
			require.NoError(t, trial.refusal())
			require.NoError(t, checkProof(f, disk, trial.hasProof()), f)
			require.ErrorIs(t, checkProof(f, disk, !trial.hasProof()), opposite, f)
		}
		judge(kill(), errFalseProof)
		judge(powerLoss(), errFalseProof)
		for _, f := range lists.Filter(faultsOf(now, nil), func(f fault) bool {
			return f.kind == deleted && path.Ext(f.path) == diskimage.ExtLive
		}) {
			judge(&f, errNoProof)
			filesTried++
		}
	})
	assert.GreaterOrEqual(t, filesTried, 3, "the oldest file, the newest, and one between them")
}
