package explore

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/models/canonical"
)

// handoff passes a token between two nodes.
type handoff struct {
	from, to int
	kind     string
}

func (handoff) Name() string { return "Pass" }

func (h handoff) String() string {
	return fmt.Sprintf(`Pass(%d, {"to":%d,"kind":%q})`, h.from, h.to, h.kind)
}

// tokenRing has the number of passes as its state. Node 0 holds the token first.
func tokenRing() Model[int, handoff] {
	return Model[int, handoff]{
		Name: "ring",
		Init: func() []int { return []int{0} },
		Next: func(s int, yield func(handoff, int)) { yield(handoff{s % 2, 1 - s%2, "a,b"}, s+1) },
		Key:  func(dst []byte, s int) []byte { return fmt.Append(dst, s) },
		Canonical: func(dst []byte, s int) []byte {
			near := canonical.Set([]string{fmt.Sprint(s), fmt.Sprint(s + 1)})
			return fmt.Appendf(dst, `["last":[{0,1}:%d,{2}:0],"near":%s,"passes":%[1]d]`, s, near)
		},
	}
}

func TestAGoModelReadsTheLinesOfALogForTLA(t *testing.T) {
	t.Parallel()
	for line, fits := range map[string]bool{
		`{"action":"Pass","args":[0,null]}`:                 true,
		`{"action":"Pass","args":[1,null]}`:                 false,
		`{"action":"Pass","args":[0]}`:                      false,
		`{"action":"Pass","args":[null,{"kind":"a,b"}]}`:    true,
		`{"event":"Pass","event_args":[null,{"to":0}]}`:     false,
		`{"action":"Pass","args":{"From":0}}`:               true,
		`{"action":"Pass","args":{"from":1}}`:               false,
		`{"action":"Pass","with":{"kind":"a,b"}}`:           true,
		`{"action":"Pass","with":{"kind":"c"}}`:             false,
		`{"action":"Pass","forbidden":true,"passes":0}`:     true,
		`{"action":"Pass","forbidden":true,"passes":1}`:     false,
		`{"last":{"#whole":{"#map":[[[1,0],null]]}}}`:       false,
		`{"action":"Pass","near":{"#whole":{"#has":[2]}}}`:  true,
		`{"action":"Pass","near":{"#has":[2]}}`:             true,
		`{"action":"Pass","near":{"#has":[0]}}`:             false,
		`{"action":"Pass","last":{"#map":[[[1,0],1]]}}`:     true,
		`{"action":"Pass","last":{"#map":[[[1,0],0]]}}`:     false,
		`{"states":[{"last":{"#map":[[{"#set":[2]},0]]}}]}`: false,
	} {
		followed, err := Follow(t.Context(), strings.NewReader(line), tokenRing(), 0)
		if fits {
			require.NoError(t, err, line)
			assert.NotContains(t, fmt.Sprint(followed.Unchecked), "fields", line)
		} else {
			assert.ErrorIs(t, err, ErrNotABehaviour, line)
		}
	}
	unknown := strings.NewReader(`{"action":"Pass","args":{"sender":1}}`)
	followed, err := Follow(t.Context(), unknown, tokenRing(), 0)
	require.NoError(t, err)
	assert.Contains(t, followed.Unchecked, `fields that are no variables of the model: ["args"]`)
}

func TestTheLogsOfNodesAreOrderedByTheirClocks(t *testing.T) {
	t.Parallel()
	pass := func(from int, clock string) string {
		return fmt.Sprintf(`{"action":"Pass","args":[%d,null],"node":%[1]d,%s}`, from, clock)
	}
	none, enough := time.Duration(0), time.Second
	for _, c := range []struct {
		first, second, third string
		skew                 *time.Duration
		want                 error
	}{
		{`"x":0`, `"x":0`, `"x":0`, nil, nil},
		{`"clock":1`, `"clock":2`, `"clock":3`, nil, nil},
		{`"clock":1`, `"clock":4`, `"clock":3`, nil, ErrNotABehaviour},
		{`"vc":[1,0]`, `"vc":[0,1]`, `"vc":[2,0]`, nil, nil},
		{`"vc":[1,0]`, `"vc":[2,1]`, `"vc":[2,0]`, nil, ErrNotABehaviour},
		{`"time":1`, `"time":2`, `"time":3`, nil, nil},
		{`"time":2`, `"time":1`, `"time":3`, nil, ErrUndecided},
		{`"time":2`, `"time":1`, `"time":3`, &none, ErrNotABehaviour},
		{`"time":2`, `"time":1`, `"time":3`, &enough, nil},
		{`"time":1`, `"time":2,"passes":7`, `"time":3`, nil, ErrNotABehaviour},
		{`"time":1`, `"time":2,"passes":7`, `"time":3`, &enough, ErrNotABehaviour},
		{`"time":1012`, `"time":1010`, `"time":1020`, &enough, ErrUndecided},
		{`"time":99e9`, `"time":101e9`, `"time":102e9`, nil, nil},
	} {
		logs := []Log{
			{Name: "n1", Reader: strings.NewReader(pass(1, c.second))},
			{Name: "n0", Reader: strings.NewReader(pass(0, c.first) + pass(0, c.third))},
		}
		followed, err := FollowLogs(t.Context(), logs, tokenRing(), FollowOptions{Skew: c.skew})
		require.ErrorIs(t, err, c.want, c)
		switch {
		case err == nil:
			assert.Len(t, followed.Path, 4, c)
		case errors.Is(err, ErrUndecided):
			assert.Regexp(t, "add --skew 1s|the unit of the times", err.Error())
			assert.NotErrorIs(t, err, ErrNotABehaviour)
		default:
			assert.Regexp(t, `^n[01]: state [12]: `, err.Error())
		}
	}
	joined := pass(0, `"clock":1`) + pass(0, `"clock":3`) + pass(1, `"clock":2`)
	_, err := Follow(t.Context(), strings.NewReader(joined), tokenRing(), 0)
	assert.NoError(t, err, "one file with the logs of two nodes")
}

func TestALastLineThatIsCutOffIsLeftOut(t *testing.T) {
	t.Parallel()
	const first, second = `{"action":"Pass","args":[0,null]}` + "\n", `{"action":"Pass"}` + "\n"
	var packed bytes.Buffer
	writer := gzip.NewWriter(&packed)
	_, err := writer.Write([]byte(second + `{"act`))
	require.NoError(t, multierr.Combine(err, writer.Flush()))
	for _, log := range []Log{
		{Reader: strings.NewReader(second + `{"act`)},
		{Reader: strings.NewReader(second + "{\"act\x00\x00")},
		{Reader: strings.NewReader("Pass\nPa"), IsTruncated: true},
		{Reader: &packed},
	} {
		followed, err := FollowLogs(t.Context(), []Log{log}, tokenRing(), FollowOptions{})
		require.NoError(t, err)
		assert.Equal(t, 1, followed.Entries)
		assert.Contains(t, followed.Unchecked, "line 2, which is cut off")
	}
	for other, want := range map[string]error{
		`{"act`:                             ErrUndecided,
		`{"action":"Other"}` + "\n" + `{"a`: ErrNotABehaviour, // The lost step cannot come next.
	} {
		logs := []Log{
			{Name: "n0", Reader: strings.NewReader(first + first)},
			{Name: "n1", Reader: strings.NewReader(other)},
		}
		_, err := FollowLogs(t.Context(), logs, tokenRing(), FollowOptions{})
		assert.ErrorIs(t, err, want, other)
	}
}
