package engine

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/checkpoint"
	"github.com/viewstamp/viewstamp/internal/storage/statefile"
)

func TestIndexesRunOutWithAnError(t *testing.T) {
	t.Parallel()
	const last = 1<<48 - 1
	a := NewApplier(func() (*Machine, error) { return &Machine{}, nil }, nil)
	require.NoError(t, a.Load(&checkpoint.Snapshot{}, statefile.Store{}))
	a.table.Table().SkipTo(last - 1)
	require.NoError(t, a.Replay([]*wire.Prepare{{Header: wire.PrepareHeader{Op: last}}}))
	err := a.Replay([]*wire.Prepare{{Header: wire.PrepareHeader{Op: last + 1}}})
	require.ErrorContains(t, err, "beyond the last Index")
}
