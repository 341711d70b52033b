package scenario_test

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/sim/scenario"
	"github.com/viewstamp/viewstamp/traces/testdata"
)

type answer struct {
	Frames []struct {
		Kind, Command    string
		Broken           map[string]string
		Replicas, Flight json.RawMessage
		Votes            json.RawMessage
		Requests         []string
	}
	File, Error string
}

func play(t testing.TB, text string, from int) (a answer) {
	t.Helper()
	request, err := json.Marshal(map[string]any{"text": text, "from": from, "save": true})
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(scenario.Play(request), &a))
	return a
}

func script(commands string) string { return strings.ReplaceAll(commands, "; ", "\n") + "\n----\n" }

func embedded(t *testing.T, name string) string {
	t.Helper()
	text, err := fs.ReadFile(testdata.Files(), name)
	require.NoError(t, err)
	return string(text)
}

// Going back and acting replays the commands of the frames, so they must give the same frames.
func TestTheFramesOfALessonRepeatIt(t *testing.T) {
	t.Parallel()
	names, err := fs.Glob(testdata.Files(), "lessons/*.txt")
	require.NoError(t, err)
	require.Greater(t, len(names), 10)
	for _, name := range names {
		lesson := play(t, embedded(t, name), 0)
		require.Empty(t, lesson.Error, name)
		var commands []string
		for _, f := range lesson.Frames {
			commands = append(commands, f.Command)
		}
		assert.Equal(t, lesson.Frames[3:], play(t, script(strings.Join(commands, "; ")), 3).Frames, name)
	}
}

func TestADefectSwitchChangesOnlyTheMutant(t *testing.T) {
	t.Parallel()
	twins, err := fs.Glob(testdata.Files(), "lessons/twin_*.txt")
	require.NoError(t, err)
	require.Len(t, twins, 6)
	noCommand := regexp.MustCompile(`(?m)^#.*\n|^----\n(.+\n)*| mutant=\w+`)
	for _, twin := range twins {
		lesson := embedded(t, strings.Replace(twin, "twin_", "", 1))
		assert.Equal(t, noCommand.ReplaceAllString(lesson, ""),
			noCommand.ReplaceAllString(embedded(t, twin), ""))
	}
}

func TestAMergeShowsTheVotesWithTheirEvidence(t *testing.T) {
	t.Parallel()
	var merges []string
	for _, f := range play(t, embedded(t, "lessons/5b_corruption.txt"), 0).Frames {
		if f.Votes != nil {
			merges = append(merges, string(f.Votes))
		}
	}
	require.Len(t, merges, 2)
	assert.JSONEq(t, `[
		{"id": 0, "kind": "do_view_change", "from": 1, "to": 1, "view": 1, "op": 0},
		{"id": 0, "kind": "do_view_change", "from": 2, "to": 1, "view": 1, "op": 0,
		 "log": [{"request": 1, "view": 0, "evidence": "corrupt"}]}]`, merges[0])
	assert.Contains(t, merges[1], `"evidence":"stored"`)
}

func TestEachLiveInvariantCanFail(t *testing.T) {
	t.Parallel()
	for invariant, text := range map[string]string{
		"CommitAgree":  embedded(t, "lessons/twin_8_iggy_3767.txt"),
		"AckedDurable": embedded(t, "lessons/twin_8_iggy_3767.txt"),
		"Assertions":   embedded(t, "lessons/twin_6_iggy_4294.txt"),
		"OneVote":      embedded(t, "regress/3767/twin_volatile_view.txt"),
		"PrepareOKBacked": script("cluster stepwise mutant=no_nonce; timeout r1; " +
			"step until=BecomePrimary; receive start_view to=r2 copy; request; " +
			"receive prepare to=r2; crash r2; restart r2; receive start_view to=r2"),
	} {
		frames := play(t, text, 0).Frames
		assert.Contains(t, frames[len(frames)-1].Broken, invariant)
		frames = play(t, regexp.MustCompile(` mutant=\w+`).ReplaceAllString(text, ""), 0).Frames
		assert.Empty(t, frames[len(frames)-1].Broken, "%s without the mutant", invariant)
	}
}

func TestNoCorrectScenarioViolatesALiveInvariant(t *testing.T) {
	t.Parallel()
	played := 0
	for _, path := range files(t) {
		name := strings.ReplaceAll(path, `\`, "/")[len("../../../traces/testdata/"):]
		if frames := play(t, embedded(t, name), 0).Frames; len(frames) > 0 &&
			!strings.Contains(name, "twin_") {
			played++
			assert.Empty(t, frames[len(frames)-1].Broken, name)
		}
	}
	assert.Greater(t, played, 30)
}

func TestRandomPlayViolatesNoInvariant(t *testing.T) {
	t.Parallel()
	seeds, answered := uint64(300), 0
	if testing.Short() {
		seeds = 10
	}
	for seed := range seeds {
		random := rand.New(rand.NewPCG(seed, 0)) //nolint:forbidigo // The seed is fixed.
		n := 3 + 2*random.IntN(2)
		text := fmt.Sprintf("cluster stepwise replicas=%d", n)
		for range 25 {
			a := random.IntN(n)
			text += fmt.Sprintf("; request to=r%[1]d; "+[]string{
				"restart r%[1]d", "timeout r%[1]d", "cut r%[1]d r%[2]d", "heal", "hold r%[1]d",
				"release r%[1]d", "crash r%[1]d; step n=5; restart r%[1]d", "step n=20",
			}[random.IntN(8)]+"; step n=%[3]d", a, (a+1)%n, random.IntN(30))
		}
		a := play(t, script(text), 1<<30)
		require.Empty(t, a.Error, text)
		require.NotRegexp(t, "FAILED|panic", a.File)
		answered += strings.Count(a.File, "PrimaryCommit")
	}
	assert.Greater(t, answered, int(seeds))
}

func TestMessagesAreDeliveredLostAndDuplicatedOneByOne(t *testing.T) {
	t.Parallel()
	a := play(t, script("cluster stepwise; request n=2; lose prepare to=r2; "+
		"receive prepare to=r1 nth=2; receive prepare to=r1 copy; cut r0 r1; receive prepare_ok; "+
		"mend r1 r0; receive prepare to=r1; step until=quiet"), 0)
	require.Empty(t, a.Error)
	var kinds []string
	for _, f := range a.Frames[:9] {
		kinds = append(kinds, f.Kind)
	}
	assert.Equal(t, "cluster request lose receive receive cut blocked mend receive",
		strings.Join(kinds, " "))
	assert.Equal(t, []string{"answered", "answered"}, a.Frames[len(a.Frames)-1].Requests)
	assert.NotContains(t, a.File, "r2 ReceivePrepare")
}

func TestASessionBeyondALimitIsRefused(t *testing.T) {
	t.Parallel()
	const start = "cluster stepwise; "
	for commands, why := range map[string]string{
		"cluster replicas=999999999":                    "one cluster of 3 or 5",
		"cluster mutant=nope":                           "expected one of",
		"step":                                          "expected cluster first",
		start + "cluster":                               "one cluster",
		start + "request n=27":                          "line 2: a session has at most 26 requests",
		start + "tick n=9223372036854775807":            "at most 20000 ticks",
		start + "step n=9223372036854775807":            "at most 2000 steps",
		start + "step until=dawn":                       "expected quiet or one of",
		start + "receive prepare":                       "no such packet is in flight",
		start + "cut r0":                                "two different replicas",
		start + "cut r0 r9":                             "expected r0 to r2",
		start + "crash r1; timeout r1":                  "it is down",
		start + strings.Repeat("timeout r1; ", 200):     "200 messages in flight",
		start + strings.Repeat("drop any; ", 60):        "50 packet filters",
		start + strings.Repeat("step; ", 30_000):        "at most 100000 bytes",
		start + "check" + strings.Repeat(" head=1", 10): "at most 9 arguments",
	} {
		text := script(strings.TrimSuffix(commands, "; "))
		assert.Contains(t, play(t, text, 1<<30).Error, why, "%.60s", commands)
	}
}

func FuzzPlay(f *testing.F) {
	f.Add(script("cluster stepwise; request; step n=9; checkpoint r0; rot r1 op=1; wipe r2; step"))
	f.Add("# a comment\ncluster replicas=5 suffix=1 chunk=1\nelect r3\n----\nok\n")
	f.Fuzz(func(t *testing.T, text string) {
		a := play(t, text, 0)
		require.True(t, a.Error != "" || a.File != "")
	})
}
