package witness_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
	"github.com/viewstamp/viewstamp/internal/storage/witness"
)

func TestAMissingOldestFileIsProofUnlessCheckpointsCoverIt(t *testing.T) {
	t.Parallel()
	for checkpoint, isProof := range map[wire.Op]bool{0: true, 2: true, 20: false} {
		n := newNode(t, 1, 3)
		n.groups = append([]superblock.GroupState{{}}, n.groups...)
		require.NoError(t, n.store(20))
		if checkpoint > 0 { // The shutdown is clean.
			covered := n.log.CoveredThrough(map[wire.GroupID]wire.Op{0: checkpoint})
			require.NoError(t, witness.RecordCovered(n.disk, covered))
		}
		n.disk.Kill()
		require.NoError(t, n.disk.Remove(firstFile))
		_, report, openErr := witness.OpenLog(n.disk, n.config(), n.groups)
		unrepaired, err := witness.Unrepaired(n.disk, n.groups, &report)
		require.NoError(t, multierr.Combine(openErr, err))
		assert.True(t, report.Damaged)
		assert.Equal(t, isProof, len(unrepaired) > 0, "checkpoint at op %d", checkpoint)
	}
}
