package tracecmd_test

import (
	"path/filepath"
	"testing"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
)

func TestALossyNetworkStillOffersStaleMessages(t *testing.T) {
	t.Parallel()
	needJava(t)
	out := filepath.Join(t.TempDir(), "behaviours")
	const untested = `Install at Replica.tla:5: m.kind = "update"`
	verdict{cli.StatusPassed, untested}.expect(t, "gen --spec @lossy --steps 4", "--out", out)
	replica := func(check string) string {
		return `while read l; do n=1; case $l in *:2*) n=2;; esac; case $l in *Init*) v=0;; ` +
			`*Install*) ` + check + ` v=$n;; esac; echo "{\"version\":$v}"; done`
	}
	const replay = "replay --spec @lossy --network msgs"
	verdict{cli.StatusPassed, untested}.expect(t, replay, "--exec", replica(`[ $n -gt $v ] &&`), out)
	verdict{cli.StatusFailed, "is false: m.version > version"}.
		expect(t, replay, "--exec", replica(""), out)
}

func TestAssumeTakesAChoiceOrTheTextOfAGuard(t *testing.T) {
	t.Parallel()
	needJava(t)
	out := filepath.Join(t.TempDir(), "behaviours")
	verdict{cli.StatusPassed, "2/2 actions"}.expect(t, "gen --spec @pool --cover edges", "--out", out)
	const unchecked = `while read l; do case $l in *Take*) n=$((n+1));; *) n=0;; esac; ` +
		`echo "{\"taken\":$n}"; done`
	const guard = `n \notin {1, 2}`
	for _, c := range []struct {
		verdict
		flags []string
	}{
		{verdict{cli.StatusFailed, "is false: " + guard}, nil},
		{verdict{cli.StatusPassed, "1 of 1"}, []string{"--assume", guard}},
		{verdict{cli.StatusPassed, "--assume 'Skip' exempts:"}, []string{"--assume", "Skip"}},
		{verdict{cli.StatusFailed, "is empty: free"}, []string{"--assume", "s,Skip"}},
	} {
		c.expect(t, "replay --spec @pool", append(c.flags, "--exec", unchecked, out)...)
	}
}
