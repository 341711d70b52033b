//go:build unix

package main

import (
	"cmp"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/vsrtest"
)

func TestEachDefectChangesOneLine(t *testing.T) {
	t.Parallel()
	source, err := os.ReadFile("replica.go")
	require.NoError(t, err)
	for _, d := range defects {
		require.Equal(t, 1, strings.Count(string(source), d.old), d.name)
		require.NotContains(t, d.old+d.new, "\n", d.name)
	}
}

// The defects run one after the other, so that the CPU time of the process belongs to one of them.
func TestTheDefaultRunFindsTheDefects(t *testing.T) {
	if scope != "defects" {
		t.Skip("run make examples-defects")
	}
	for _, d := range defects {
		t.Run(d.name, func(t *testing.T) {
			program := buildWith(t, d)
			before := cpuTime(t)
			result := runProgram(t, program, vsrtest.Options{
				Replicas: cmp.Or(d.replicas, 3), Recovery: d.recovery, FirstSeed: 1, Seeds: 200,
			})
			took := (cpuTime(t) - before).Seconds()
			f := result.Failure()
			if f == nil {
				t.Logf("%s: not found, %.1f CPU s", d.name, took)
				require.Contains(t, notFound, d.name)
				return
			}
			t.Logf("%s: %s (%s), seed %d, %d steps, %.1f CPU s", d.name, f.Class, f.Rule,
				f.Schedule.Seed, len(f.Schedule.Steps), took)
			require.NotContains(t, notFound, d.name)
		})
	}
}

// buildWith builds the example with the defect, and returns the command line of a node.
func buildWith(t *testing.T, d defect) string {
	original, err := filepath.Abs("replica.go")
	require.NoError(t, err)
	source, err := os.ReadFile(original)
	require.NoError(t, err)
	dir := t.TempDir()
	changed, overlay := filepath.Join(dir, "replica.go"), filepath.Join(dir, "overlay.json")
	text := strings.Replace(string(source), d.old, d.new, 1)
	require.NoError(t, os.WriteFile(changed, []byte(text), 0o600))
	replace, err := json.Marshal(map[string]any{"Replace": map[string]string{original: changed}})
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(overlay, replace, 0o600))
	program := filepath.Join(dir, "node")
	output, err := exec.Command("go", "build", "-ldflags=-s -w", "-overlay", overlay, "-o", program,
		".").CombinedOutput()
	require.NoError(t, err, "%s", output)
	if d.recovery == vsrtest.Durable {
		return "exec '" + program + "' --durable"
	}
	return "exec '" + program + "'"
}

func runProgram(t *testing.T, line string, o vsrtest.Options) vsrtest.Result {
	var processes []*vsrtest.Process
	result, err := vsrtest.Run(t.Context(), func() vsrtest.Node {
		p, err := vsrtest.Command(t.Context(), line, time.Minute, nil)
		require.NoError(t, err)
		processes = append(processes, p)
		return p
	}, o)
	for _, p := range processes {
		require.NoError(t, p.Close())
	}
	require.NoError(t, err)
	return result
}

// cpuTime is the CPU time of this process and of its children that have ended.
func cpuTime(t *testing.T) time.Duration {
	var total time.Duration
	for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
		var usage syscall.Rusage
		require.NoError(t, syscall.Getrusage(who, &usage))
		total += time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
	}
	return total
}
