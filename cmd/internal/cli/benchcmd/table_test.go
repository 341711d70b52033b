package benchcmd

import (
	"bytes"
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/bench/benchnode"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

func TestBenchmarksPrintFiguresAndNoVerdict(t *testing.T) {
	t.Parallel()
	checks := []runner.Check{
		runner.Done("bench/wal-1", runner.EngineGo, runner.Figures{"rate": 12345, "share": 0.5}, ""),
		runner.Done("bench/wal-16", runner.EngineGo, runner.Figures{"rate": 7}, ""),
	}
	jobs := []runner.Job{{Run: func(context.Context) []runner.Check { return checks }}}
	var out bytes.Buffer
	bench := &tool{&cli.Env{Stdout: &out}}
	assert.Equal(t, cli.VerdictError{Status: runner.Passed},
		bench.measure(t.Context(), "wal", false, jobs))
	assert.Equal(t, ""+
		"          wal-1  wal-16\n"+
		"   rate  12,345       7\n"+
		"  share    0.50       -\n\n", out.String())

	checks = append(checks, runner.Errored("bench/wal-64", runner.EngineGo, "", errors.New("full")))
	assert.Equal(t, cli.VerdictError{Status: runner.Failed},
		bench.measure(t.Context(), "wal", false, jobs))
	assert.Regexp(t, `failed +bench/wal-64.*\n +full`, out.String())
}

func TestAnInterruptedRowIsUndecidedAndShowsNoFigure(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var out bytes.Buffer
	bench := &tool{&cli.Env{Stdout: &out}}
	err := bench.printRows(ctx, bench.newReport("node", false), []string{"idle", "create"},
		func(row string) ([]benchnode.Line, error) {
			cancel()
			return []benchnode.Line{{Name: row, Value: 1.25}}, ctx.Err()
		})
	assert.Equal(t, cli.VerdictError{Status: runner.Undecided}, err)
	assert.Regexp(t, `failed\nidle +no result: interrupted\n$`, out.String())
}
