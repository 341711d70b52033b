package nodes

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// A backup with a gap and no memory for its stash would ask for that op until the view ends.
func TestAForgeryMakesNoBackupWaitForAnOpThatNobodyHas(t *testing.T) {
	t.Parallel()
	s := withUnsyncedOps(t, vsr.PolicyPersisted)
	primary := s.processes[0].hostOf(1).Standing().Primary
	head := s.processes[primary].hostOf(1).Standing().Head
	mayForgeAfter := func(op, backupHead wire.Op) bool {
		return s.mayForgeNext(&wire.Prepare{Header: wire.PrepareHeader{Group: 1, Op: op}},
			&vsr.Standing{Primary: primary, Head: backupHead})
	}
	assert.False(t, mayForgeAfter(head, head-2))
	assert.True(t, mayForgeAfter(head-1, head-2), "the primary has the next op")
	assert.True(t, mayForgeAfter(head, head), "the backup can check the parent")
}
