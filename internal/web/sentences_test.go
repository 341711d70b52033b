package web_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verify"
	"github.com/viewstamp/viewstamp/traces/testdata"
)

// run is what a page is given, and what has really happened in each of its steps.
type run struct {
	name  string
	data  json.RawMessage
	steps []*step
}

type sentence struct {
	Text  string
	Facts []fact
}

// tell returns the sentences that the pages have for each step of each run.
func tell(t *testing.T, runs []run) (told [][][]sentence) {
	t.Helper()
	if _, err := exec.LookPath("node"); err != nil {
		t.Skip("the sentences are JavaScript, and node is not on PATH")
	}
	data := make([]json.RawMessage, len(runs))
	for i, r := range runs {
		data[i] = r.data
	}
	input, err := json.Marshal(data)
	require.NoError(t, err)
	node := exec.CommandContext(t.Context(), "node", "test/sentences.mjs")
	var stderr bytes.Buffer
	node.Stdin, node.Stderr = bytes.NewReader(input), &stderr
	output, err := node.Output()
	require.NoError(t, err, "it needs Node.js 20.19: %s", &stderr)
	require.NoError(t, json.Unmarshal(output, &told))
	return told
}

var unfilled = regexp.MustCompile(`undefined|NaN|null`)

// requireTrue compares each fact with its step. As a negative control, each kind of fact must also
// be false of some other step.
func requireTrue(t *testing.T, runs []run) {
	t.Helper()
	facts, failed := 0, map[string]bool{}
	examples, all := map[string]claim{}, []*step{}
	for i, told := range tell(t, runs) {
		r := runs[i]
		require.Len(t, told, len(r.steps), r.name)
		for at, s := range r.steps {
			all = append(all, s)
			require.NotEmpty(t, told[at], "step %d of %s", s.number, r.name)
			requireUnusedVotesNamed(t, r.name, s, told[at])
			for _, said := range told[at] {
				require.NotEmpty(t, said.Facts, "%q declares no facts", said.Text)
				require.False(t, unfilled.MatchString(said.Text), said.Text)
				for _, f := range said.Facts {
					facts++
					if !s.shows(f) && !failed[f.Kind] {
						failed[f.Kind] = true
						t.Errorf("%q: %s is false of step %d of %s", said.Text, f.Kind, s.number, r.name)
					}
					examples[f.Kind] = claim{fact: f, step: s}
				}
			}
		}
	}
	for kind, example := range examples {
		assert.True(t, slices.ContainsFunc(all, func(s *step) bool {
			return len(s.after) == len(example.after) && !s.shows(example.fact)
		}), "the test of %s never fails", kind)
	}
	t.Logf("%d runs, %d steps, %d facts of %d kinds", len(runs), len(all), facts, len(examples))
}

// requireUnusedVotesNamed checks the one fact without which a card's other facts would mislead.
func requireUnusedVotesNamed(t *testing.T, name string, s *step, told []sentence) {
	t.Helper()
	if s.frames == nil || s.frames[s.number].Votes == nil || len(s.merge().unused) == 0 {
		return
	}
	namesThem := func(said sentence) bool { return said.Facts[0].Kind == "unused" }
	require.True(t, slices.ContainsFunc(told, namesThem), "step %d of %s", s.number, name)
}

var (
	anyValue    = regexp.MustCompile(`(log views?|commit number) (is |are |now )*\d`)
	logViewsAre = regexp.MustCompile(`(r\d(?: and r\d)?) now ha(?:s|ve) log view (\d)`)
)

// requireTrueNotes compares the values in a lesson's texts with each step that shows the text.
func requireTrueNotes(t *testing.T, r run) {
	t.Helper()
	for _, s := range r.steps {
		note := s.frames[s.number].Note
		require.NotRegexp(t, anyValue, logViewsAre.ReplaceAllString(note, ""),
			"%s states a value in a form that this test cannot check", r.name)
		for _, stated := range logViewsAre.FindAllStringSubmatch(note, -1) {
			for _, replica := range numbersIn(stated[1]) {
				require.Equal(t, numbersIn(stated[2])[0], s.after[replica].logView,
					"step %d of %s: %s", s.number, r.name, stated[0])
			}
		}
	}
}

// leavesOutAVote has a merge that does not use the longer vote of r4.
const leavesOutAVote = `cluster server stepwise replicas=5 level=5
request to=r0
lose prepare from=r0 to=r1
lose prepare from=r0 to=r2
lose prepare from=r0 to=r3
receive prepare from=r0 to=r4
crash r0
step n=98
----
`

// wordings has, for some sessions, the text of the last step.
var wordings = map[string]string{
	"request\nstep n=3": "r0 receives a PrepareOK for op 1 from r1 and commits op 1. " +
		"Op 1 needs 2 acknowledgements, and has 2: from r0 and r1.",
	"request\nrequest\nstep n=4\nlose prepare_ok from=r1 to=r0 op=1\n" +
		"lose prepare_ok from=r2 to=r0 op=1\nstep": "r0 receives a PrepareOK for op 2 from r1. " +
		"Op 2 needs 2 acknowledgements, and has 2: from r0 and r1. r0 has not committed op 1 yet.",
	"request\nstep n=3\nrot r0 op=1\nstep": "r0 cannot read the body of op 1, and does not " +
		"execute it.",
	"request\nstep n=10\nrot r0 op=1\nstep\nreceive request_prepares from=r0 to=r1 copy\n" +
		"step n=3": "r0 receives a RepairPrepare for op 1 from r1 and already stores op 1.",
	"cut r0 r1\ncut r0 r2\n" + strings.Repeat("request to=r0\n", 12) + "step n=28": "r0 acts on " +
		"its retransmission timer and sends r1 and r2 a Prepare for each of ops 1 to 12.",
	"timeout r1\ncrash r0\nrestart r0\ntimeout r0\n" +
		"receive request_start_view from=r0 to=r1": "r1 receives a RequestStartView from r0 and " +
		"refuses it: view 1 has not started. r1 is changing to view 1.",
	"timeout r1\nstep until=BecomePrimary\nreceive start_view from=r1 to=r2 copy\n" +
		"receive start_view from=r1 to=r2": "r2 receives a StartView for view 1 from r1 and refuses " +
		"it: it adds nothing to the log that r2 has in view 1. r2 is a backup of r1 in view 1.",
	"cut r0 r1\ncut r0 r2\ntimeout r1\nstep until=ReceiveStartView at=r2\nheal\nrequest to=r1\n" +
		"receive prepare from=r1 to=r0": "r0 receives a Prepare for op 1 from r1 and refuses it: it " +
		"is of a later view. r0 is the primary of view 0 and sends a RequestStartView to r1.",
}

func TestThePlaygroundSaysWhatMattersOnce(t *testing.T) {
	t.Parallel()
	var runs []run
	for text := range wordings {
		runs = append(runs, sessionRun(t, text, "cluster server stepwise\n"+text+"\n----\n"))
	}
	for i, told := range tell(t, runs) {
		text := lists.Join(told[len(told)-1], " ", func(s sentence) string { return s.Text })
		assert.Equal(t, wordings[runs[i].name], text)
	}
}

func TestEachSentenceOfThePlaygroundIsTrueOfItsStep(t *testing.T) {
	t.Parallel()
	lessons, err := fs.Glob(testdata.Files(), "lessons/*.txt")
	require.NoError(t, err)
	require.NotEmpty(t, lessons)
	var runs []run
	for _, name := range lessons {
		text, err := fs.ReadFile(testdata.Files(), name)
		require.NoError(t, err)
		runs = append(runs, sessionRun(t, name, string(text)))
		requireTrueNotes(t, runs[len(runs)-1])
	}
	runs = append(runs, sessionRun(t, leavesOutAVote, leavesOutAVote))
	// A backup's timeout takes no time, and its paused disk keeps it from sending.
	// Time passes without a message when all replicas are down.
	paused := "cluster server stepwise\nhold r1 disk\ntimeout r1\ntimeout r1\n" +
		"crash r0\ncrash r1\ncrash r2\nstep\n----\n"
	runs = append(runs, sessionRun(t, paused, paused))
	// The primary has counted itself before its copy becomes corrupt.
	corrupt := "cluster server stepwise mutant=nack_faulty\nrequest to=r0\nrot r0 op=1\n" +
		"step\nstep\nstep\nstep\n----\n"
	runs = append(runs, sessionRun(t, corrupt, corrupt))
	for text := range wordings {
		runs = append(runs, sessionRun(t, text, "cluster server stepwise\n"+text+"\n----\n"))
	}
	sessions := uint64(200)
	if testing.Short() {
		sessions = 25
	}
	for seed := range sessions {
		text := randomSession(t, seed)
		runs = append(runs, sessionRun(t, text, text))
	}
	requireTrue(t, runs)
}

// Whenever a user presses Corrupt, the replica fetches the body, and the request is answered.
func TestCorruptionAtAnyStepOfARequestIsRepaired(t *testing.T) {
	t.Parallel()
	const steps = 16 // By then, each replica has executed the request.
	var runs []run
	for _, defect := range []string{"", " mutant=nack_faulty"} {
		start := "cluster server stepwise" + defect + "\nrequest to=r0\n"
		_, plain := play(t, start+strings.Repeat("step\n", steps)+"----\n")
		for at, f := range plain[1:] {
			for r, s := range f.replicas() {
				if !s.stores(1) {
					continue
				}
				text := start + strings.Repeat("step\n", at) + fmt.Sprintf("rot r%d op=1\n", r) +
					"step n=40\n----\n"
				runs = append(runs, sessionRun(t, text, text))
				frames := runs[len(runs)-1].steps[0].frames
				last := frames[len(frames)-1]
				assert.Empty(t, last.Broken, text)
				assert.Equal(t, []string{"answered"}, last.Requests, text)
				assert.True(t, every(last.replicas(), func(s replica) bool {
					return s.stores(1) && s.executed == 1
				}), text)
			}
		}
		assert.True(t, every(plain[steps+1].replicas(), func(s replica) bool { return s.executed == 1 }))
	}
	requireTrue(t, runs)
}

// requireTrueStory checks the terminal's account of a counterexample. The sentence of a module
// describes the correct action, so it must not stand at the step that only the mutant takes.
func requireTrueStory(t *testing.T, cfg spec.Cfg, found *check.Counterexample) {
	t.Helper()
	story, err := check.Story(cfg, cfg.Mutant, false, found)
	require.NoError(t, err)
	page, _, err := verify.CounterexamplePage(found)
	require.NoError(t, err)
	var want string
	for _, f := range page.Failures {
		isTold := f.Step < found.States // The story has no steps of a loop.
		if isTold && strings.HasPrefix(f.Why, "Only the mutant") {
			want = fmt.Sprintf("%d. only the mutant", f.Step+page.Offset)
		}
	}
	assert.Equal(t, want, regexp.MustCompile(`\d+\. only the mutant`).FindString(story), cfg.Name)
}

// sampledMutants are the mutants of VSR in the short tests. The others need longer searches.
var sampledMutants = []string{"stale_body", "start_hollow", "no_nonce"}

func TestEachSentenceOfAMutantsPageIsTrueOfItsStep(t *testing.T) {
	t.Parallel()
	manifest, err := spec.Read()
	require.NoError(t, err)
	var runs []run
	for _, cfg := range manifest.Select(func(c spec.Cfg) bool {
		hasPage := slices.Contains([]string{"VSR", "Core", "CoreReplay"}, c.Module)
		isSampled := !testing.Short() || c.Module != "VSR" || slices.Contains(sampledMutants, c.Mutant)
		return c.Mutant != "" && c.Tier == spec.TierCI && hasPage && isSampled
	}) {
		outcome, err := check.Go(t.Context(), cfg, check.Options{Workers: 1})
		require.NoError(t, err)
		runs = append(runs, mutantRun(t, cfg.Name, outcome.Counterexample))
		requireTrueStory(t, cfg, outcome.Counterexample)
	}
	require.NotEmpty(t, runs)
	requireTrue(t, runs)
}
