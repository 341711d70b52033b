package cli

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// No t.Parallel: the environment is the process's.
func TestAPanicIsOneLine(t *testing.T) {
	var out bytes.Buffer
	status := guarded(&out, statusOfPanic([]string{"serve"}), func() int { panic("op 3\nis gone") })
	require.Equal(t, StatusFailed, status)
	require.Equal(t, "viewstamp: internal error (panic), please report it: op 3 is gone\n",
		out.String())
	t.Setenv(runner.EnvDebug, "1")
	status = guarded(&out, statusOfPanic([]string{"lin", "check"}), func() int { panic("again") })
	require.Equal(t, StatusUndecided, status)
	require.Contains(t, out.String(), "goroutine")
}
