package checkcmd_test

import (
	"bytes"
	"context"
	"io"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/internal/util/ports"
)

// serverLog keeps a server's standard error and calls ready when the server awaits workers.
type serverLog struct {
	text  strings.Builder
	ready func()
}

func (l *serverLog) Write(p []byte) (int, error) {
	if bytes.Contains(p, []byte(" is ready")) {
		l.ready()
	}
	return l.text.Write(p)
}

// distribute runs "check --serve" with workers on loopback, and returns the workers' statuses too.
func distribute(
	t *testing.T, workers int, arguments ...string,
) (status int, stdout, stderr string, ended []int) {
	t.Helper()
	tlatest.Tools(t)
	if _, err := exec.LookPath("javac"); err != nil && !tlc.Required() {
		t.Skipf("distributed TLC needs a JDK: %v", err)
	}
	free, err := ports.Free(1)
	require.NoError(t, err)
	address := free[0]

	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	var group sync.WaitGroup
	ended = make([]int, workers)
	log := &serverLog{ready: func() {
		for i := range workers {
			group.Go(func() {
				ended[i] = program.Run(ctx, []string{"check", "--worker", address}, io.Discard, io.Discard)
			})
		}
	}}
	var out bytes.Buffer
	status = program.Run(ctx, append([]string{"check", "--serve", address}, arguments...), &out, log)
	defer time.AfterFunc(time.Minute, cancel).Stop()
	group.Wait()
	return status, out.String(), log.text.String(), ended
}

func TestTwoDistributedWorkersFindTheStatesOfOneSearch(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	status, stdout, stderr, ended := distribute(t, 2, "--cfg", "ci-110", "--set", "MaxCrash=1",
		"--json")
	require.Equal(t, cli.StatusPassed, status, stdout+stderr)
	figures := clitest.Checks(t, stdout)[0].Figures
	require.InDelta(t, 13503, figures[check.FigureDistinct], 0, "the states of ci-111")
	require.Equal(t, []int{cli.StatusPassed, cli.StatusPassed}, ended)
	var ports []string // The threads of a worker share one.
	for _, m := range regexp.MustCompile(`:(\d+)/\d+ Sent: [1-9]`).FindAllStringSubmatch(stderr, -1) {
		ports = append(ports, m[1])
	}
	slices.Sort(ports)
	require.Len(t, slices.Compact(ports), 2, "both workers got states:\n%s", stderr)
}

const counterModule = `---- MODULE Counter ----
EXTENDS Naturals, TLC
CONSTANT Max
ASSUME Max > 0
VARIABLE x
Spec == x = 0 /\ [][x < Max /\ x' = x + 1]_x
Small == x < 2
Natural == x \in Nat
Broken == x = 0 \/ x = "a"
Falls == [][x' < x]_x
Begun == x > 0
Stays == []Small
Level == TLCGet("level")
Shallow == LET within(n) == Level < n IN within(3)
Limit == 0
Limited == Limit < 3
Ends == <>(x = Max)
====
`

func TestDistributedTLCPassesNothingThatIsWrong(t *testing.T) {
	t.Parallel()
	folder := filepath.Dir(clitest.Write(t, "Counter.tla", counterModule))
	for cfg, want := range map[string]struct {
		status int
		text   string
	}{
		"3 INVARIANT Small":   {cli.StatusFailed, "Small is violated in state 3"},
		"3 INVARIANT Begun":   {cli.StatusFailed, "Begun is violated"},
		"3 PROPERTY Begun":    {cli.StatusFailed, "Begun is violated"},
		"3 PROPERTY Stays":    {cli.StatusFailed, "Small is violated in state 3"},
		"3 INVARIANT Natural": {cli.StatusFailed, "Deadlock is reached in state 4"},
		"3 INVARIANT Broken":  {cli.StatusFailed, "equality of integer"},
		"0 INVARIANT Natural": {cli.StatusFailed, "Assumption"},

		"3 PROPERTY Falls":                        {cli.StatusUsage, "cannot check action properties"},
		"3 PROPERTY Spec":                         {cli.StatusUsage, "cannot check action properties"},
		"3 PROPERTY Ends":                         {cli.StatusUsage, "cannot check liveness"},
		"3 INVARIANT Shallow":                     {cli.StatusUsage, "a formula with TLCGet"},
		"3 INVARIANT Small CONSTRAINT Shallow":    {cli.StatusUsage, "a formula with TLCGet"},
		"3 Limit <- Level INVARIANT Limited":      {cli.StatusUsage, "a formula with TLCGet"},
		"3 INVARIANT Small POSTCONDITION Small":   {cli.StatusUsage, "POSTCONDITION"},
		"3 INVARIANT Small VIEW x CONSTRAINT Odd": {cli.StatusUsage, "VIEW with a CONSTRAINT"},
	} {
		t.Run(cfg, func(t *testing.T) {
			t.Parallel()
			if cfg != "3 INVARIANT Small" { // The gate sees one rejection.
				longtest.Skip(t)
			}
			file := clitest.Write(t, "Counter.cfg", "SPECIFICATION Spec\nCONSTANT Max = "+cfg+"\n")
			status, stdout, stderr, _ := distribute(t, 1, "--spec", folder, "--cfg", file)
			require.Equal(t, want.status, status, stdout+stderr)
			require.Contains(t, stdout+stderr, want.text)
		})
	}
}

// Each of these specs has a false property that shows only on a step into a known state.
func TestDistributedTLCRefusesWhatDependsOnSteps(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	for _, name := range []string{"action-property", "action-constraint"} {
		status, stdout, stderr, _ := distribute(t, 1, "--spec", filepath.Join("testdata", "specs", name))
		require.Equal(t, cli.StatusUsage, status, stdout+stderr)
		require.Contains(t, stderr, "check this cfg on one machine")
	}
}
