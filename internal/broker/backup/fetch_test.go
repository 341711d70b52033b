package backup

import (
	"context"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/runtime/recovery"
)

// changing answers each query with a part of a newer checkpoint.
type changing struct{ op uint64 }

func (c *changing) Query(context.Context, protocol.Code, []byte) ([]byte, error) {
	c.op++
	if c.op > 1000 {
		return nil, context.DeadlineExceeded
	}
	return append(le.AppendUint64(le.AppendUint64(nil, c.op), 100), "part"...), nil
}

func TestABackupStartsAGroupAgainOnlyAFewTimes(t *testing.T) {
	t.Parallel()
	fill := func(b *recovery.Backup) error { return fetch(t.Context(), &changing{}, b, 1, nil) }
	require.ErrorContains(t, recovery.Create(filepath.Join(t.TempDir(), "backup"), "c", fill, nil),
		"its checkpoint changed 5 times")
}
