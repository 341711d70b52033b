package tracecmd_test

import (
	"path/filepath"
	"testing"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
)

func TestLogsAreTakenAsTheyAre(t *testing.T) {
	t.Parallel()
	needJava(t)
	const store = "@store @store/"
	expectVerdicts(t, map[string]verdict{
		store + "structlog.jsonl": {cli.StatusUsage, "--map can rename such lines, or skip them"},
		store + "structlog.jsonl --map @store/skip.toml --strict": {
			cli.StatusUsage, `found field "level"`,
		},
		store + "service.log --map @store/service.toml": {cli.StatusFailed, "add --collect Key"},
		store + "service.log --map @store/service.toml --collect Key": {
			cli.StatusPassed, `assumed: constant Key = {"user:17", "user:18"}`,
		},
		"@bank @bank/idle.jsonl --collect Account": {
			cli.StatusPassed, `assumed: constant Account = {"x", "y"}`,
		},
		"@bank @bank/debt.jsonl --collect Account --resume": {cli.StatusFailed, "NoDebt"},
		store + "resume.jsonl --resume":                     {cli.StatusPassed, "assumed: first state"},
		"@mutex @mutex/swapped-lines.jsonl":                 {cli.StatusUndecided, "--order clocks"},
	})
}

func TestAHistoryVariableDoesNotHideTheActions(t *testing.T) {
	t.Parallel()
	needJava(t)
	out := filepath.Join(t.TempDir(), "behaviours")
	verdict{cli.StatusPassed, "2/2 actions"}.expect(t, "gen --spec @history-conjunct", "--out", out)
	const lock = `while read l; do p=1; case $l in *'[2]'*) p=2;; esac; case $l in *Init*) h=0;; ` +
		`*Unlock*) [ $h = $p ] && h=0;; *) [ $h = 0 ] && h=$p;; esac; echo "{\"holder\":$h}"; done`
	verdict{cli.StatusPassed, "forbidden inputs"}.
		expect(t, "replay --spec @history-conjunct", "--exec", lock, out)
}
