package replica

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

func TestAPausedReleaseFollowsByItselfAndNeverDelaysAFullWAL(t *testing.T) {
	t.Parallel()
	l := &walQueue{wake: make(chan struct{}, 1), mayRelease: true, releasePause: 2}
	l.tick(wal.Bounds{})
	require.False(t, l.ready())
	l.tick(wal.Bounds{})
	require.True(t, l.ready())
	require.Len(t, l.wake, 1)

	l.releasePause, l.held = 2, []logJob{{}}
	require.True(t, l.ready())
}
