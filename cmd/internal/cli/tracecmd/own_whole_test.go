package tracecmd_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
)

func needJava(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("starts Java")
	}
	tlatest.Tools(t)
}

type verdict struct {
	status int
	text   string
}

// expect runs "trace" with a line in which @ stands for the folder of the samples.
func (want verdict) expect(t *testing.T, line string, more ...string) {
	t.Helper()
	line = "trace " + strings.ReplaceAll(line, "@", "testdata/logs/")
	stdout, stderr := program.Exits(t, want.status, line, more...)
	require.Contains(t, stdout+stderr, want.text)
}

// expectVerdicts runs "trace conform --spec" with each line.
func expectVerdicts(t *testing.T, verdicts map[string]verdict) {
	t.Helper()
	for line, want := range verdicts {
		t.Run(line, func(t *testing.T) {
			t.Parallel()
			want.expect(t, "conform --spec "+line)
		})
	}
}

func TestNoPartOfALogOrItsCfgDropsOut(t *testing.T) {
	t.Parallel()
	needJava(t)
	const epoch = "@properties @properties/wraps.jsonl --module Epoch --cfg "
	const store, mutex = "@store @store/", "@mutex @mutex/"
	passed, failed, refused := cli.StatusPassed, cli.StatusFailed, cli.StatusUsage
	expectVerdicts(t, map[string]verdict{
		epoch + "Action":  {failed, "wraps.jsonl:4: Bump does not fit: the state then breaks NeverGoes"},
		epoch + "Refines": {failed, "breaks Refines (Counter.tla:4: [n' = n + 1]_n)"},
		epoch + "InSpec":  {failed, "breaks SpecWithAlways (Epoch.tla:10: epoch > 0)"},

		store + "lost-key.jsonl":                   {passed, "not checked: missing keys of data (2)"},
		store + "lost-key.jsonl --whole":           {failed, `the log has data = {"b":2}`},
		store + "lost-key.itf.json":                {failed, "lost-key.itf.json:3"},
		store + "lost-journal-null.jsonl":          {passed, "null in journal (1), last (1)"},
		store + "lost-journal-null.jsonl --strict": {refused, "lost-journal-null.jsonl:2: --strict"},
		store + "capital-args.jsonl":               {refused, `found the field "Args"`},
		store + "one-line-misnamed.jsonl":          {refused, `found the field "Action"`},
		store + "params-beside.jsonl":              {refused, `the parameter inside "args"`},
		store + "unknown-key.jsonl":                {failed, "add --set"},

		mutex + "hidden-by-unclocked":        {failed, "order between files: by Lamport clocks"},
		mutex + "overlap-go-log":             {cli.StatusUndecided, "add --skew"},
		mutex + "overlap-syslog":             {refused, "expected a time in RFC 3339"},
		mutex + "restart-resets-clock.jsonl": {passed, "clock that goes back"},
		mutex + "restart-in-one-of-two":      {cli.StatusUndecided, "the clock goes back at"},

		"@lease @lease/jumps.itf.json":             {failed, "the log has clock = 99"},
		"@empty-tuple @empty-tuple/one.jsonl":      {passed, "order: that of the file"},
		"@forms @forms/gap3.jsonl --unlogged IncY": {cli.StatusUndecided, "add --gap 3"},
		"@branch @branch/bad.jsonl":                {failed, "breaks the invariant Low at"},
	})
}

// answering returns a program with one answer to Init, and another to inputs that match a pattern.
func answering(initial, pattern, matching, otherwise string) string {
	return "while read l; do case $l in *Init*) echo '" + initial + "';; " + pattern + ") echo '" +
		matching + "';; *) echo '" + otherwise + "';; esac; done"
}

func TestAProgramMustObeyItsInputs(t *testing.T) {
	t.Parallel()
	needJava(t)
	const write, puts = "@with-ignored @with-ignored/write-two.jsonl", "@store @store/two-puts.jsonl"
	writes := func(answer string) string { return answering(`{"value":0}`, "*", answer, "") }
	const earn = "@wallet @wallet/earn.jsonl"
	earns := func(answer string) string { return answering(`{"coins":1}`, "*", answer, "") }
	forgets := answering(`{"data":{}}`, `*'"b"'*`, `{"data":{"b":2}}`, `{"data":{"a":1}}`)
	for name, c := range map[string]struct {
		line, exec string
		verdict
	}{
		"obeys":    {write, writes(`{"value":2,"error":null}`), verdict{cli.StatusPassed, "1 of 1"}},
		"disobeys": {write, writes(`{"value":1}`), verdict{cli.StatusFailed, "another choice"}},
		"may choose": {
			write + " --assume v", writes(`{"value":1}`), verdict{cli.StatusPassed, "to the program"},
		},
		"error": {
			write, writes(`{"value":2,"error":"full"}`), verdict{cli.StatusFailed, `"error":"full"`},
		},
		"strict": {
			write + " --strict", writes(`{"value":2,"pid":7}`), verdict{cli.StatusUsage, `"pid"`},
		},
		"may ignore": {
			earn + " --strict", earns(`{"coins":1}`), verdict{cli.StatusPassed, "not compared: what the"},
		},
		"must refuse": {
			earn + " --require-errors", earns(`{"coins":1}`),
			verdict{cli.StatusFailed, "must be refused; the program answered without an error"},
		},
		"refuses": {
			earn + " --require-errors", earns(`{"coins":1,"error":"full"}`),
			verdict{cli.StatusPassed, "1 of 1"},
		},
		"no such network": {
			earn + " --network coin", earns("{}"), verdict{cli.StatusUsage, "expected coins"},
		},
		"partial":  {puts, forgets, verdict{cli.StatusPassed, "missing keys of data"}},
		"lost key": {puts + " --whole", forgets, verdict{cli.StatusFailed, `data = {"b":2}`}},
		"property": {
			"@properties @properties/wraps.jsonl --module Epoch --cfg Action",
			`while read l; do case $l in *Init*) e=1;; *) e=$(((e+1)%5));; esac; ` +
				`echo "{\"epoch\":$e}"; done`,
			verdict{cli.StatusFailed, "breaks NeverGoesBack"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.expect(t, "replay --spec "+c.line, "--exec", c.exec)
		})
	}
}

func TestWhatTheJVMPrintsIsNoAnswer(t *testing.T) {
	needJava(t)
	t.Setenv("JAVA_TOOL_OPTIONS", "-XX:+UseLargePages -XX:+PrintCommandLineFlags")
	verdict{cli.StatusPassed, "1 of 1"}.expect(t, "conform --spec @empty-tuple @empty-tuple/one.jsonl")
}
