package steplog_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/steplog"
)

const sentOnce = `{"action":"Send","args":[1,2],"node":"a","lamport":4,"state":{"x":1}}` + "\n"

func TestASkippedFileCountsIfItHasAStepThatWasNotRead(t *testing.T) {
	t.Parallel()
	read := steplog.StepsOf([]*steplog.Log{mustRead(t, sentOnce)})
	const other = `{"action":"Send","args":[2,2]}`
	for text, isNew := range map[string]bool{
		sentOnce:                         false,
		"starting\n" + sentOnce:          false,
		`{"action":"Send"}`:              false,
		"The actions are these:\nTick\n": false,
		`{"x":5}`:                        false,
		`{"action":"listen"}`:            false,
		"a\x00b\n" + other:               false,

		other:                              true,
		compress(t, other):                 true,
		"[\n" + other + "\n]":              true,
		"{ broken\n" + other:               true,
		`10:00 {w1} {"pid":7} ` + other:    true,
		"Tick\nSend(1, 2)\n":               true,
		`{"action":"Send","node":"b"}`:     true,
		`{"action":"Send","lamport":5}`:    true,
		`{"action":"Send","x":2}`:          true,
		`{"action":"Send","@timestamp":9}`: true,
	} {
		steps, err := steplog.StepsIn(saved(t, "skipped", text), names, nil)
		require.NoError(t, err)
		assert.Equal(t, isNew, len(read.BeyondCopy(steps, true)) > 0, text)
	}
}

func TestACopyHasItsStepsInTheOrderAndNumberOfTheLogs(t *testing.T) {
	t.Parallel()
	lines := strings.NewReplacer(" ", "\n", "t", "Tick", "a", "Send(1,1)", "b", "Send(2,2)").Replace
	read := steplog.StepsOf([]*steplog.Log{mustRead(t, lines("t a t a")), mustRead(t, lines("t b"))})
	// Each text has the number of steps beyond a copy, if the logs are one run and if they are two.
	for text, want := range map[string][2]int{
		"t a t a": {0, 0}, "a t": {0, 0}, "b": {0, 0},
		"t b t a t a": {0, 4}, "t t a b": {0, 3},
		"a a": {1, 1}, "b t": {1, 1}, "t a t a t a": {1, 2},
	} {
		steps, err := steplog.StepsIn(saved(t, "skipped", lines(text)), names, nil)
		require.NoError(t, err)
		got := [2]int{len(read.BeyondCopy(steps, true)), len(read.BeyondCopy(steps, false))}
		assert.Equal(t, want, got, text)
	}
}

func TestASkippedLineCountsIfItHasAStepThatWasNotRead(t *testing.T) {
	t.Parallel()
	for line, isNew := range map[string]bool{
		"debug: " + sentOnce:                    false,
		`config {"port":1}`:                     false,
		`{"action":"send","args":[1,2]}`:        false,
		`{"action":"tick"}`:                     false, // The mapping has another word for Tick.
		`{"action":"send","args":[2,2]}`:        true,
		`[INFO] {"action":"Send","args":[2,2]}`: true,
		`10:00 {"action":"ticked"}`:             true,

		"debug: " + sentOnce + `debug: {"action":"Send"}`: true,
	} {
		m := &steplog.Mapping{SkipUnknown: true, Actions: map[string]string{"ticked": "Tick"}}
		require.NoError(t, m.Prepare("map.toml"))
		log, err := steplog.ReadMapped(saved(t, "skipped", sentOnce+line), names, m)
		require.NoError(t, err)
		assert.Equal(t, isNew, len(steplog.StepsOf([]*steplog.Log{log}).Lacking(log.Unread)) > 0, line)
	}
}

func TestALogMustBeInUTF8(t *testing.T) {
	t.Parallel()
	for _, line := range []string{`{"action":"Send","args":["` + "\xff" + `",1]}`, "Send(\xfe, 1)"} {
		_, err := read(t, sentOnce+line+"\n"+sentOnce, names)
		require.ErrorContains(t, err, "n1.jsonl:2: found other bytes")
	}
	// A crash may cut a line within a character.
	assert.Equal(t, 2, mustRead(t, sentOnce+`{"action":"Send","args":["`+"\xc3").CutAt)
}
