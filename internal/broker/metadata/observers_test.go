package metadata

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// Without the callbacks, a poll after a boot or a state transfer would apply an outdated expiry.
func TestRestoreKeepsTheCallbacks(t *testing.T) {
	t.Parallel()
	m := New(DefaultLimits())
	var reported []wire.GroupID
	m.OnNewOptions(func(group wire.GroupID) { reported = append(reported, group) })
	m.OnRevise(func(group wire.GroupID, _ bool) { reported = append(reported, group) })
	require.NoError(t, m.Restore(m.AppendSnapshot(nil)))
	m.reportNewOptions(&topic{partitions: []partition{{group: 7}}})
	m.revise(8, false)
	assert.Equal(t, []wire.GroupID{7, 8}, reported)
}
