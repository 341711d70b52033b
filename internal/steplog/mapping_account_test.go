package steplog_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
)

// reading is all that a check learns from a mapping and a log.
type reading struct {
	events []*steplog.Event
	ledger account.Ledger
}

func readingOf(t *testing.T, mapping, text string) reading {
	t.Helper()
	m, log := readMapped(t, mapping, text)
	r := reading{events: log.Events, ledger: m.Account(storeNames)}
	r.ledger.Add(log.Unused.Ledger)
	r.ledger.Add(log.Skipped.Ledger)
	return r
}

func (r reading) steps() string {
	return lists.Join(r.events, "\n", func(e *steplog.Event) string {
		return fmt.Sprint(steplog.Text(e), e.Node, e.Clock)
	})
}

func (r reading) notes() string { return strings.Join(r.ledger.Lines(), "\n") }

// For random rules, a change of any field of the raw line must change the step, unless the account
// names that field.
func TestEachRawFieldIsUsedOrListed(t *testing.T) {
	t.Parallel()
	fields := []string{"key", "value", "node", "clock", "term"}
	templates := []string{
		`args = ["$A", "$B"]`, `args.k = "$A"`, `state.data."$A" = "$B"`, `state.data = ["$A"]`,
		`state.data."$A" = "$absent"`, `state.data."$absent" = "$A"`, `node = "$A"`, `clock = "$A"`,
		`ignore = ["A"]`, `node = "n1"`,
	}
	line := func(changed string) string {
		values := map[string]any{"action": "Put"}
		for i, field := range fields {
			values[field] = i
			if field == changed {
				values[field] = len(fields)
			}
		}
		return steplog.Text(values)
	}
	rule := rapid.Custom(func(r *rapid.T) string {
		field := rapid.SampledFrom(fields)
		return strings.NewReplacer("A", field.Draw(r, "A"), "B", field.Draw(r, "B")).
			Replace("[[rule]]\n" + rapid.SampledFrom(templates).Draw(r, "template"))
	})
	rapid.Check(t, func(r *rapid.T) {
		mapping := strings.Join(rapid.SliceOfN(rule, 0, 4).Draw(r, "rules"), "\n")
		original := readingOf(t, mapping, line(""))
		for _, field := range fields {
			if !strings.Contains(original.notes(), " "+field+" (1)") {
				require.NotEqual(r, original.steps(), readingOf(t, mapping, line(field)).steps(), field)
			}
		}
	})
}

// A path can name an element of an array, but an array and an object replace each other whole.
func TestWhatAnArrayReplacesOrLosesIsListed(t *testing.T) {
	t.Parallel()
	const byKey = "[[rule]]\nstate.data.\"$key\" = \"$value\"\n"
	overridden := readingOf(t, byKey+"[[rule]]\nstate.data = [\"$value\"]",
		`{"action":"Put","key":0,"value":4}`)
	assert.Contains(t, overridden.notes(), " key (1)")
	replaced := readingOf(t, byKey, `{"action":"Put","key":0,"value":4,"state":{"data":[4,5]}}`)
	assert.Contains(t, replaced.notes(), " state.data (1)")
}

const (
	fullMapping = `skip_unknown = true
actions = { stored = "Put" }
[[rule]]
action = "$message"
[[rule]]
when = { message = "stored" }
args = ["$entry", "$value"]
[[rule]]
when = { phase = ["grown", "padded"] }
action = "Fill"`
	shortLog = `{"message":"listening"} {"message":"stored","entry":"a","value":1}`
	fullLog  = shortLog + `{"phase":"grown"} {"phase":"padded"}`
)

func TestAMisspeltNameOfAMappingPreventsAPass(t *testing.T) {
	t.Parallel()
	for right, wrong := range map[string]string{
		"stored =": "Stored =", "$message": "$mesage", "$entry": "$entyr", "phase": "phaze",
		"padded": "paded", "Fill": "Pad", `"stored"`: `"stord"`, "message =": "mesage =",
	} {
		r := readingOf(t, strings.Replace(fullMapping, right, wrong, 1), fullLog)
		if len(r.events) == 3 || right == "padded" { // Only a similar name shows these slips.
			r.ledger.Tighten()
		}
		assert.Contains(t, r.ledger.Objection(), strings.Trim(right, `$ ="`), wrong)
	}
}

func TestAConditionOnTheWrongFieldPreventsAPassIfLinesDropOut(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ when, line, want string }{
		{`phase = "grown"`, `{"message":"grown"}`, `message = "grown"`},
		{`phase = "grown"`, `{"at":{"stage":"grown"}}`, `at.stage = "grown"`},
		{`level = "info", op = "fill"`, `{"level":"info","kind":"fill"}`, `kind = "fill"`},
		{`filed = true`, `{"filled":true}`, `filled = true`},
		{`level = "info", op = "fill"`, `{"level":"debug","kind":"fill"}`, ""},
		{`shard = 3`, `{"port":3}`, ""},
		{`phase = "grown"`, `{"phases":2}`, ""},
	} {
		r := readingOf(t, `rule = [{ when = { `+c.when+` }, action = "Fill" }]`, c.line)
		if c.want == "" {
			assert.Empty(t, r.ledger.Objection(), c)
		} else {
			assert.Contains(t, r.ledger.ObjectionToFailure(), c.want+" have dropped out", c)
		}
	}
}

func TestAValueThatOnlyLooksLikeAnUnusedNameIsASuspicion(t *testing.T) {
	t.Parallel()
	for name, logged := range map[string]string{
		"read": "ready", "stored": "Stored", "start": "started", "write": "wrote", "commit": "commits",
	} {
		for _, mapping := range []string{
			`actions = { NAME = "Put" }` + "\n" + `rule = [{ action = "$msg" }]`,
			`actions = { NAME = "Put" }` + "\n" + `rule = [{ action = "$msg", args.k = "$key" }]`,
			`rule = [{ when.msg = "NAME", action = "Put" }]`,
		} {
			mapping = "skip_unknown = true\n" + strings.Replace(mapping, "NAME", name, 1)
			r := readingOf(t, mapping, `{"msg":"`+logged+`","key":"a"}`)
			assert.Empty(t, r.ledger.Objection(), mapping)
			r.ledger.Tighten()
			assert.Contains(t, r.ledger.Objection(), logged, mapping)
		}
	}
}

func TestACorrectMappingMayNameWhatAShortLogLacks(t *testing.T) {
	t.Parallel()
	for _, text := range []string{fullLog, shortLog, `{"message":"up"} {"phase":"grown"}`} {
		r := readingOf(t, fullMapping, text)
		r.ledger.Tighten()
		assert.Empty(t, r.ledger.Objection(), text)
	}
}

func TestAFieldThatARuleReadsKeepsItsMeaning(t *testing.T) {
	t.Parallel()
	const line = `{"action":"Put","node":"a","clock":3,"ts":9,"forbidden":true,"state":{"term":1}}`
	want := readingOf(t, "", line).steps()
	for _, path := range []string{"action", "node", "clock", "ts", "forbidden", "state.term"} {
		r := readingOf(t, `rule = [{ args.k = "$`+path+`" }]`, line)
		r.events[0].Args = nil
		assert.Equal(t, want, r.steps(), path)
	}
	r := readingOf(t, `rule = [{ args.k = "$clock" }]`, `{"action":"Put","clock":"fast"}`)
	assert.Equal(t, `Put("fast", _)`, r.events[0].Label())
}

func TestWhatMayBeALostStepIsASuspicion(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		`{"action":"put"}`:                  "the spec has Put",
		`10:00 {"action":"Put"}`:            "text before a step",
		`{"action":"Put","term":3}`:         "variable term",
		"action=Put key=a":                  "only plain text",
		`{"action":"stored"}`:               "the lines with stored",
		`{"action":"wrote","args":["a",1]}`: "the lines with wrote",
	} {
		const mapping = `skip_unknown = true
actions = { storedat = "Put" }
rule = [{ when.term = 3, args.k = "$term" }]`
		r := readingOf(t, mapping, text)
		assert.Empty(t, r.ledger.Objection(), text)
		r.ledger.Tighten()
		assert.Contains(t, r.ledger.Objection(), want)
	}
}
