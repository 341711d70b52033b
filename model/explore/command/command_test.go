package command_test

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/model/explore"
	"github.com/viewstamp/viewstamp/model/explore/command"
	"github.com/viewstamp/viewstamp/model/explore/examples/twophase"
)

func TestTheCommandLineOfAModel(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for _, c := range []struct {
		args   string
		status int
		want   string
	}{
		{"", 0, "PASSED"},
		{"--hasty --itf DIR/x.json --tla DIR/Hasty.tla --mermaid -", 1, "sequenceDiagram"},
		{"--hasty --replay DIR/x.json", 1, "Consistent is violated"},
		{"--replay DIR/x.json", 1, `"DecideCommit" is not enabled`},
		{"--hasty --replay DIR/x.json --skew 1s", 1, "Consistent is violated"},
		{"--skew 1s", 2, "--skew needs --replay"},
		{"--hasty --simulate", 1, "Consistent is violated"},
		{"--simulate --walks 10", 3, "do not visit every state"},
		{"--states 20 --save DIR/search", 3, "continue with --resume"},
		{"--hasty --resume DIR/search", 2, "--hasty=false"},
		{"--resume DIR/search --memory 2GiB --time 1m", 0, "288 states"},
		{"--depth 3", 3, "stopped by the bound on depth"},
		{"--depth 3 --simulate", 2, "--steps bounds"},
		{"--memory much", 2, "-memory"},
		{"stray", 2, "expected only flags"},
		{"--help", 0, "-hasty"},
	} {
		flags := flag.NewFlagSet("twophase", flag.ContinueOnError)
		hasty := flags.Bool("hasty", false, "do not wait for the last participant")
		args := strings.Fields(c.args)
		for i := range args {
			args[i] = strings.Replace(args[i], "DIR", dir, 1)
		}
		var out strings.Builder
		status := command.Run(t.Context(), flags, args, &out, &out,
			func() explore.Model[twophase.State, twophase.Action] { return twophase.Model(3, *hasty) })
		assert.Equal(t, c.status, status, c.args)
		assert.Contains(t, out.String(), c.want, c.args)
	}
	module, err := os.ReadFile(filepath.Join(dir, "Hasty.tla"))
	require.NoError(t, err)
	assert.Contains(t, string(module), "MODULE Hasty ")
}

func TestAnEndThatFinalRejectsFailsUnlessTheUserDeclines(t *testing.T) {
	t.Parallel()
	accepts := func(twophase.State) bool { return true }
	rejects := func(twophase.State) bool { return false }
	for i, c := range []struct {
		final  func(twophase.State) bool
		args   string
		status int
	}{
		{rejects, "", 1},
		{rejects, "--simulate", 1},
		{rejects, "--deadlock=false", 0},
		{accepts, "", 0},
		{nil, "", 0},
		{nil, "--deadlock", 1},
	} {
		build := func() explore.Model[twophase.State, twophase.Action] {
			model := twophase.Model(3, false)
			model.Final, model.Sometimes = c.final, nil
			model.Next = func(twophase.State, func(twophase.Action, twophase.State)) {}
			return model
		}
		var out strings.Builder
		flags := flag.NewFlagSet("stuck", flag.ContinueOnError)
		status := command.Run(t.Context(), flags, strings.Fields(c.args), &out, &out, build)
		assert.Equal(t, c.status, status, "case %d: %s", i, &out)
	}
}
