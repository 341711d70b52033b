package recovery

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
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
	file, err := os.Create(filepath.Join(t.TempDir(), "backup"))
	require.NoError(t, err)
	defer func() { require.NoError(t, file.Close()) }()
	require.ErrorContains(t, new(manifest).fetch(t.Context(), &changing{}, file, 1, 0),
		"its checkpoint changed 5 times")
}
