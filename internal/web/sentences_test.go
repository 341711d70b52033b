package web_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/sim/scenario"
	"github.com/viewstamp/viewstamp/traces/testdata"
)

type message struct {
	ID, From, To, Op int
	Kind             string
}

// frame has the parts of a frame of the playground that a sentence can contradict.
type frame struct {
	Command         string
	Flight, Replies []message
	Replicas        []struct {
		Up   bool
		Base int
		Log  []struct{ Body string }
	}
}

func (f *frame) draws(replica, op int) bool {
	r := f.Replicas[replica]
	return op > r.Base && op <= r.Base+len(r.Log) && r.Log[op-r.Base-1].Body == "stored"
}

// play returns the frames of a scenario as far as it runs, as JSON and decoded.
func play(t *testing.T, text string) (json.RawMessage, []frame) {
	t.Helper()
	request, err := json.Marshal(map[string]string{"text": text})
	require.NoError(t, err)
	var answer struct{ Frames json.RawMessage }
	require.NoError(t, json.Unmarshal(scenario.Play(request), &answer))
	var frames []frame
	require.NoError(t, json.Unmarshal(answer.Frames, &frames), text)
	return answer.Frames, frames
}

// randomSession returns what a user might do in free play. Every fourth session has a defect.
func randomSession(t *testing.T, seed uint64) string {
	t.Helper()
	r := rand.New(rand.NewPCG(seed, 1)) //nolint:forbidigo // The seed is fixed.
	defects := []string{"volatile_view", "no_nonce", "longest_log", "start_hollow", "narrow_repair"}
	text := "cluster server stepwise level=5"
	if seed%4 == 0 {
		text += " mutant=" + defects[r.IntN(len(defects))]
	}
	if seed%3 == 0 {
		text += " pre_vote"
	}
	isDown := [3]bool{}
	for range 2 {
		for range 8 {
			a := r.IntN(3)
			action := []string{"request to=r%d", "request to=r%d", "timeout r%d", "crash r%d"}[r.IntN(4)]
			if isDown[a] {
				action = "restart r%d"
			}
			isDown[a] = action == "crash r%d"
			text += "\n" + fmt.Sprintf(action, a) + fmt.Sprintf("\nstep n=%d", 1+r.IntN(8))
		}
		_, frames := play(t, text+"\n----\n")
		if flight := frames[len(frames)-1].Flight; len(flight) > 0 {
			m := flight[r.IntN(len(flight))]
			action := []string{"lose %s", "receive %s", "receive %s copy"}[r.IntN(3)]
			text += "\n" + fmt.Sprintf(action, fmt.Sprintf("%s from=r%d to=r%d", m.Kind, m.From, m.To))
		}
	}
	return text + "\nstep n=10\n----\n"
}

// sends has, for the words with which a sentence says that a message was sent, the kinds that fit.
var sends = map[string]string{
	`and acknowledges it`:                              "prepare_ok",
	`in a Prepare|sends its Prepare again`:             "prepare repair_prepare",
	`with StartViewChange|It tells the others`:         "start_view_change",
	`tells r\d that it is still`:                       "start_view_change",
	`in a DoViewChange`:                                "do_view_change",
	`in a StartView|the StartView\.|answers the probe`: "start_view",
	`sends a heartbeat`:                                "commit",
	`sends a probe`:                                    "request_start_view",
	`asks r\d for`:                                     "request_prepares",
	`sends r\d the ops`:                                "repair_prepare",
	`with PreVote|it grants`:                           "pre_vote",
	`replies to the client|repeats the reply`:          "reply",
}

var (
	stores = regexp.MustCompile(
		`^r(\d) (?:stores|has stored its own copy of) op (\d+)|^r(\d) .* op (\d+) and stores it`)
	quorum    = regexp.MustCompile(`^A quorum has stored op (\d+)`)
	withholds = regexp.MustCompile(`^r\d \w+ op (\d+), but does not acknowledge`)
)

// judge checks the claims of one sentence, and counts them.
func judge(
	t *testing.T, text string, before, f *frame, says map[string]*regexp.Regexp, claims map[string]int,
) {
	t.Helper()
	fresh := slices.DeleteFunc(slices.Clone(f.Flight), func(m message) bool {
		return slices.Contains(before.Flight, m)
	})
	fresh = append(fresh, f.Replies...)
	number := func(digits string) int { n, _ := strconv.Atoi(digits); return n }
	for words, kinds := range sends {
		if says[words].MatchString(text) {
			claims[words]++
			assert.True(t, slices.ContainsFunc(fresh, func(m message) bool {
				return slices.Contains(strings.Fields(kinds), m.Kind)
			}), "%s; the step has sent %v", text, fresh)
		}
	}
	if m := withholds.FindStringSubmatch(text); m != nil {
		claims["withholds"]++
		assert.False(t, slices.ContainsFunc(fresh, func(sent message) bool {
			return sent.Kind == "prepare_ok" && sent.Op >= number(m[1])
		}), text)
	}
	if m := stores.FindStringSubmatch(text); m != nil {
		claims["stores"]++
		assert.True(t, f.draws(number(m[1]+m[3]), number(m[2]+m[4])), text)
	}
	if m := quorum.FindStringSubmatch(text); m != nil {
		claims["quorum"]++
		holders := 0
		for r := range f.Replicas {
			if f.draws(r, number(m[1])) {
				holders++
			}
		}
		assert.Greater(t, holders, len(f.Replicas)/2, text)
	}
}

func TestASentenceClaimsOnlyWhatItsStepHasSentAndStored(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("node"); err != nil {
		t.Skip("the sentences are JavaScript, and node is not on PATH")
	}
	var texts []string
	lessons, err := fs.Glob(testdata.Files(), "lessons/*.txt")
	require.NoError(t, err)
	for _, name := range lessons {
		text, err := fs.ReadFile(testdata.Files(), name)
		require.NoError(t, err)
		texts = append(texts, string(text))
	}
	for seed := range uint64(200) {
		texts = append(texts, randomSession(t, seed))
	}
	raw, sessions := make([]json.RawMessage, len(texts)), make([][]frame, len(texts))
	for i, text := range texts {
		raw[i], sessions[i] = play(t, text)
	}
	input, err := json.Marshal(raw)
	require.NoError(t, err)
	node := exec.CommandContext(t.Context(), "node", "test/sentences.mjs")
	var stderr bytes.Buffer
	node.Stdin, node.Stderr = bytes.NewReader(input), &stderr
	output, err := node.Output()
	require.NoError(t, err, "it needs Node.js 20.19: %s", &stderr)
	var told [][][]struct{ Text string }
	require.NoError(t, json.Unmarshal(output, &told))
	says, claims := map[string]*regexp.Regexp{}, map[string]int{}
	for words := range sends {
		says[words] = regexp.MustCompile(words)
	}
	for i, frames := range sessions {
		for at := 1; at < len(frames); at++ {
			for _, sentence := range told[i][at] {
				judge(t, sentence.Text, &frames[at-1], &frames[at], says, claims)
			}
			require.False(t, t.Failed(), "step %d of\n%s", at, texts[i])
		}
	}
	assert.Len(t, claims, len(sends)+3, "each kind of claim occurs: %v", claims)
}
