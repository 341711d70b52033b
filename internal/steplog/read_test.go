package steplog_test

import (
	"bytes"
	"compress/gzip"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

var names = &steplog.Vocabulary{
	Actions:   map[string][]string{"Send": {"n", "m"}, "Tick": nil},
	Choices:   map[string][]string{"Send": {"to"}},
	Variables: []string{"clock", "lastSeen", "x"},
	Functions: []string{"Size"},
}

func read(t *testing.T, text string, names *steplog.Vocabulary) (*steplog.Log, error) {
	t.Helper()
	return steplog.Read(saved(t, "n1.jsonl", text), names)
}

func mustRead(t *testing.T, text string) *steplog.Log {
	t.Helper()
	log, err := read(t, text, names)
	require.NoError(t, err, text)
	return log
}

func compress(t *testing.T, text string) string {
	t.Helper()
	var packed bytes.Buffer
	writer := gzip.NewWriter(&packed)
	_, err := writer.Write([]byte(text))
	require.NoError(t, err)
	require.NoError(t, writer.Close())
	return packed.String()
}

func TestEachSpellingOfALogGivesTheSameEvents(t *testing.T) {
	t.Parallel()
	send, tick := `{"action":"Send","args":["a",null],"state":{"x":1}}`, `{"action":"Tick"}`
	for _, text := range []string{
		send + "\n" + tick + "\n",
		"\ufeff" + send + "\r\n\r\n" + tick,
		compress(t, send+"\n"+tick+"\n"),
		send + "\n" + tick + "\n\x00\x00",
		"[\n " + strings.ReplaceAll(send, ",", ",\n") + ",\n" + tick + "\n]",
		`{"event":"Send","args":{"n":"a"},"x":1}` + "\nTick()\n",
		`{"action":"Send(a, null)","state":{"x":1,"Size":null}} "Tick"`,
		`{"vars":[],"states":[{"action_taken":"Send(a,null)","x":1},{"action_taken":"Tick"}]}`,
	} {
		log := mustRead(t, text)
		assert.Equal(t, "["+send+","+tick+"]", steplog.Text(log.Events), text)
		assert.Zero(t, log.CutAt, text)
	}
}

func TestOtherFieldsAndLinesOfAStructuredLogAreCounted(t *testing.T) {
	t.Parallel()
	log := mustRead(t, `{"level":"INFO","msg":"start","state":"running","args":["-v"]}
{"time":"2026-01-02T03:04:05.5Z","level":"INFO","msg":"step","action":"Tick","clock":7}`)
	unused := strings.Join(log.Unused.Lines(), "\n")
	for _, part := range []string{"without a step (1)", "level (1), msg (1)", "variable clock (1)"} {
		assert.Contains(t, unused, part)
	}
	require.ErrorContains(t, log.Unused.Refuse(), "n1.jsonl:1: --strict")
	e := log.Events[0]
	assert.Equal(t, 2, e.Line)
	assert.Empty(t, e.State, "beside the state, clock is the line's and not the variable")
	assert.Equal(t, int64(7), e.Clock.Rank())
	assert.Equal(t, 500_000_000, e.Clock.Wall.Nanosecond())
}

func TestAFileThatBreaksOffKeepsItsWholeLines(t *testing.T) {
	t.Parallel()
	whole := "{\"action\":\"Tick\"}\n{\"action\":\"Tick\"}\n"
	packed := compress(t, whole)
	for _, text := range []string{whole + `{"action":"Ti`, whole + "{\n", packed[:len(packed)-4]} {
		log := mustRead(t, text)
		assert.Len(t, log.Events, 2, text)
		assert.Equal(t, 3, log.CutAt, text)
	}
}

func TestBadInputNamesItsLineAndARemedy(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		`{"action":"Sned"}`:                            `no action "Sned", expected Send or Tick`,
		`{"action":7}`:                                 "expected the name of an action",
		`{"state":{"y":1}}`:                            `no variable or state function "y"`,
		`{"action":"Tick","last_seen":1}`:              `expected the variable "lastSeen"`,
		`{"action":"Send","args":[1]}`:                 "Send(n, m): found an array of length 1",
		`{"action":"Send","args":{"k":1}}`:             `unknown parameter "k"`,
		`{"action":"Send","with":{"k":1}}`:             `Send binds no name "k"`,
		`{"Action":"Send"}`:                            `expected "action"`,
		`{"action":"Send","Args":[1,2]}`:               `expected "args"`,
		`{"action":"Send","params":[1,2]}`:             `expected "args"`,
		`{"action":"Send","args":{"n":1},"m":2}`:       `as in "args":{"m":...}`,
		`{"action":"Send(1,2)","args":[1,3]}`:          "expected only one of them",
		`{"action":"Send","to":2}`:                     `as in "with":{"to":...}`,
		`{"action":"Send","With":{"to":2}}`:            `expected "with"`,
		`{"action":"Tick","forbidden":"true"}`:         "with true or false",
		`{"State":{"x":1}}`:                            `expected "state"`,
		`{"action":"Tick","state":"{\"x\":1}"}`:        `expected "state" with an object`,
		`{"action":"Tick","Size":1}`:                   `expected it inside "state"`,
		`{"state":{"x":1},"x":2}`:                      "two values of x",
		`{"action":"Tick","clock":"soon"}`:             "expected a whole number",
		`{"action":"Send","args":[1,3000000000]}`:      "TLC's numbers have 32 bits",
		`{"action":"Init"}`:                            "found Init after a step",
		"{\"action\":\nTick":                           "expected one JSON object on each line",
		"panic: out of range":                          "neither JSON nor the name of an action",
		`{"format":"viewstamp.trace"}`:                 "remove --spec",
		`{"format":"viewstamp.behaviour","version":2}`: "use a newer viewstamp",
	} {
		_, err := read(t, "Tick\n"+text, names)
		require.ErrorContains(t, err, "n1.jsonl:2: ", text)
		assert.ErrorContains(t, err, want, text)
	}
}

func TestASpecMayHaveAVariableNamedState(t *testing.T) {
	t.Parallel()
	for _, text := range []string{`{"state":{"n1":"up"}}`, `{"state":{"state":{"n1":"up"}}}`} {
		log, err := read(t, text, &steplog.Vocabulary{Variables: []string{"state"}})
		require.NoError(t, err)
		assert.Equal(t, `{"state":{"n1":"up"}}`, steplog.Text(log.Events[0].State))
	}
}

func TestTimesAreReadInEveryUsualUnit(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		`1700000000.25`, `1700000000250`, `1700000000250000`, `1700000000250000000`,
		`"2023-11-14T23:13:20.25+01:00"`, `"2023-11-14 22:13:20,250"`,
		`"2023/11/14 22:13:20.25"`,
	} {
		got := mustRead(t, `{"action":"Tick","ts":`+text+`}`).Events[0].Clock.Wall
		assert.True(t, got.Equal(time.UnixMilli(1700000000250)), "%s: %v", text, got)
	}
}

func TestAFileIsDividedByNodeOnlyIfItsClocksGoBackwards(t *testing.T) {
	t.Parallel()
	lines := func(clocks ...string) (streams [][]int) {
		var text string
		for i, clock := range clocks {
			text += `{"action":"Tick","node":"` + "aba"[i:i+1] + `","clock":` + clock + "}\n"
		}
		for _, s := range steplog.Streams([]*steplog.Log{mustRead(t, text)}) {
			streams = append(streams, lists.Map(s.Events, func(e *steplog.Event) int { return e.Line }))
		}
		return streams
	}
	assert.Equal(t, [][]int{{1, 2, 3}}, lines("1", "2", "2"))
	assert.Equal(t, [][]int{{1, 3}, {2}}, lines("[2,1]", "[0,1]", "[1,0]"))
}

func TestVectorClocksLeaveConcurrentEventsUnordered(t *testing.T) {
	t.Parallel()
	clock := func(a, b int64) steplog.Clock {
		return steplog.Clock{Logical: map[string]int64{"a": a, "b": b}}
	}
	assert.True(t, clock(1, 0).Precedes(clock(1, 1)))
	assert.False(t, clock(1, 0).Precedes(clock(0, 5)))
	assert.False(t, clock(1, 1).Precedes(clock(1, 1)))
	assert.False(t, steplog.Clock{}.Precedes(clock(1, 1)))
}

func TestEachNullIsCounted(t *testing.T) {
	t.Parallel()
	log := mustRead(t, `{"action":"Send","args":[null,{"a":null}],"state":{"x":null}}
{"action":"Send","args":null,"with":{"to":null},"x":[null]} {"action":"Tick","args":null}`)
	require.Len(t, log.Unused.Lines(), 1)
	assert.Contains(t, log.Unused.Lines()[0], "null in args (3), x (2), with (1)")
}

func TestAValueThatARepeatedKeyReplacesIsCounted(t *testing.T) {
	t.Parallel()
	log := mustRead(t, `{"state":{"x":"a:\":b"}}`)
	require.NoError(t, log.Unused.Refuse())
	log = mustRead(t, `{"state":{"x":4,"x":5}}`)
	require.ErrorContains(t, log.Unused.Refuse(), "with a repeated key")
}

func TestTheVariablesOfITFAreWholeAndMayHaveAnyName(t *testing.T) {
	t.Parallel()
	log, err := read(t, `{"vars":[],"states":[{"#meta":{},"time":7,"action":"a","state":{"k":1}}]}`,
		&steplog.Vocabulary{Variables: []string{"action", "state", "time"}})
	require.NoError(t, err)
	assert.JSONEq(t, `{"state":{"action":"a","state":{"#whole":{"k":1}},"time":7}}`,
		steplog.Text(log.Events[0]))
	assert.Empty(t, log.Unused.Parts)
}

func TestAnUnreadClockIsRefusedWhereTheOrderDependsOnIt(t *testing.T) {
	t.Parallel()
	for _, field := range []string{`"time":"noon"`, `"ts":true`} {
		log := mustRead(t, `{"action":"Tick",`+field+`}`)
		_, err := steplog.CheckClocks(steplog.Streams([]*steplog.Log{log}), false)
		require.NoError(t, err, field)
		_, err = steplog.CheckClocks(steplog.Streams([]*steplog.Log{log, log}), false)
		require.ErrorContains(t, err, "the order between the logs depends on it", field)
	}
}

func TestALineWithoutAClockIsBoundedByTheNextOne(t *testing.T) {
	t.Parallel()
	log := mustRead(t, `"Tick" {"action":"Tick","clock":7} {"action":"Tick","clock":2} "Tick"`)
	stream := steplog.Streams([]*steplog.Log{log})[0]
	assert.Equal(t, []int64{7, 7, 2, 0}, lists.Map(stream.Bounds, steplog.Clock.Rank))
	assert.Same(t, log.Events[2], stream.Reset())
}
