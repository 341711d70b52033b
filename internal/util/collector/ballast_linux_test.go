package collector

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// A node's boot may free memory before Pace begins. The test needs a heap that no other has used.
func TestTheBallastIsNotResidentAfterMemoryWasFreed(t *testing.T) {
	t.Parallel()
	const inChild = "VIEWSTAMP_FRESH_HEAP"
	if os.Getenv(inChild) == "" {
		for range 5 { // The layout of the heap varies, and two of three would show a resident ballast.
			child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
			child.Env = append(os.Environ(), inChild+"=1", "GOGC=")
			out, err := child.CombinedOutput()
			require.NoError(t, err, "%s", out)
		}
		return
	}
	debug.SetGCPercent(-1)
	lower := make([]byte, 8<<20)
	runtime.GC()
	upper := make([]byte, 16<<20)
	runtime.KeepAlive(lower)
	runtime.GC() // New small objects now fill the lower block, so the upper one stays the last.
	runtime.KeepAlive(upper)
	runtime.GC()
	before := residentBytes(t)
	go Pace(t.Context(), 160<<20)
	require.Eventually(t, func() bool {
		runtime.GC()
		return readUsage(0).heap >= ballastBytes
	}, time.Minute, 100*time.Millisecond)
	require.Less(t, residentBytes(t)-before, ballastBytes/2)
}

func residentBytes(t *testing.T) int {
	t.Helper()
	text, err := os.ReadFile("/proc/self/statm")
	require.NoError(t, err)
	var size, pages int
	_, err = fmt.Sscan(string(text), &size, &pages)
	require.NoError(t, err)
	return pages * os.Getpagesize()
}
