package web_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/judge/corerun"
	"github.com/viewstamp/viewstamp/internal/sim/scenario"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verify"
	"github.com/viewstamp/viewstamp/model/core"
	"github.com/viewstamp/viewstamp/model/vsr"
)

// This file gives the steps of sessions and of counterexamples one form. The states of a
// counterexample come from its model, and not from the data of its page.

// replica is what all three kinds of run know of a replica.
type replica struct {
	status                                   string
	view, logView, primary, commit, executed int
	voters                                   []int
	// log names the entries from op 1 on, and bodies has the op of each stored one by its name.
	log    []string
	bodies map[string]int
}

type action struct {
	Replica int
	Action  string
	Args    map[string]string
}

// step is what has happened in one step.
type step struct {
	number        int
	before, after []replica
	// earlier are the steps before this one, and next is the one after it, or nil.
	earlier []*step
	next    *step
	actions []action
	// frames is nil outside the playground. This step leads to the one with its number.
	frames []frame
	// taken and was are nil outside Core.
	taken *corerun.Taken
	was   *core.State
	// from and to are nil outside VSR.
	from, to *vsr.State
}

type message struct {
	ID, From, To, View, Op int
	Request                int
	Ops                    []int
	Kind, Seal             string
	Granted, Untrusted     bool
	LogView, Base          int
	Log                    []struct {
		Request, View int
		Evidence      string
	}
}

type frame struct {
	Kind, Command, Note           string
	Replica                       int
	Message                       *message
	Events                        []action
	Flight, Replies, Votes, Drops []message
	Requests, Output              []string
	Broken                        map[string]string
	Replicas                      []struct {
		Up, Paused, Sealed                       bool
		Status                                   string
		View, LogView, Base, Executed, Committed int
		Log                                      []struct {
			Request int
			Body    string
		}
	}
}

type answer struct {
	Frames               json.RawMessage
	File, Error, Differs string
}

func ask(t *testing.T, request map[string]any) (a answer) {
	t.Helper()
	text, err := json.Marshal(request)
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(scenario.Play(text), &a))
	return a
}

// play returns the frames of a scenario, as JSON and decoded.
func play(t *testing.T, text string) (raw json.RawMessage, frames []frame) {
	t.Helper()
	a := ask(t, map[string]any{"text": text})
	require.Empty(t, a.Error, text)
	require.NoError(t, json.Unmarshal(a.Frames, &frames), text)
	return a.Frames, frames
}

// randomSession returns what a user might do in free play. Every fourth session has a defect.
func randomSession(t *testing.T, seed uint64) string {
	t.Helper()
	r := rand.New(rand.NewPCG(seed, 1)) //nolint:forbidigo // The seed is fixed.
	defects := []string{"volatile_view", "no_nonce", "longest_log", "start_hollow", "narrow_repair"}
	n := []int{3, 3, 3, 3, 5}[seed%5]
	text := fmt.Sprintf("cluster server stepwise level=5 replicas=%d", n)
	if seed%4 == 0 {
		text += " mutant=" + defects[r.IntN(len(defects))]
	}
	if seed%3 == 0 {
		text += " pre_vote"
	}
	isDown := make([]bool, n)
	for range 4 {
		for range 4 {
			a := r.IntN(n)
			link := fmt.Sprintf(" rA r%d", (a+1+r.IntN(n-1))%n)
			actions := []string{
				"request to=rA", "request to=rA", "request to=rA", "timeout rA", "timeout rA", "crash rA",
				"cut" + link, "mend" + link, "hold rA", "release rA",
			}
			action := actions[r.IntN(len(actions))]
			if isDown[a] {
				action = "restart rA"
			}
			isDown[a] = action == "crash rA"
			text += fmt.Sprintf("\n%s\nstep n=%d", strings.Replace(action, "A", strconv.Itoa(a), 1),
				1+r.IntN(3*n))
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

func (f *frame) replicas() (all []replica) {
	for _, r := range f.Replicas {
		s := replica{
			status: r.Status, view: r.View, primary: r.View % len(f.Replicas), commit: r.Committed,
			executed: r.Executed, voters: lists.Span(0, len(f.Replicas)-1), log: make([]string, r.Base),
			bodies: map[string]int{}, logView: r.LogView,
		}
		for _, e := range r.Log {
			s.log = append(s.log, letter(e.Request))
			if e.Body == "stored" {
				s.bodies[letter(e.Request)] = len(s.log)
			}
		}
		all = append(all, s)
	}
	return all
}

func letter(request int) string { return string(rune('a' + request - 1)) }

func (r *run) add(s *step) {
	if len(r.steps) > 0 {
		r.steps[len(r.steps)-1].next = s
	}
	s.earlier, r.steps = r.steps, append(r.steps, s)
}

func sessionRun(t *testing.T, name, text string) run {
	t.Helper()
	raw, frames := play(t, text)
	r := run{name: name, data: raw}
	for i := range frames {
		r.add(&step{
			number: i, before: frames[max(i-1, 0)].replicas(), after: frames[i].replicas(),
			actions: frames[i].Events, frames: frames,
		})
	}
	return r
}

func replicasOfCore(s *core.State, count int) (all []replica) {
	for _, r := range s.Replicas[:count] {
		bodies := map[string]int{}
		for _, e := range slices.Concat(r.Log.Prefix(r.Checkpoint).Above(0), r.Stored) {
			bodies[corerun.OpName(e)] = int(e.Op)
		}
		all = append(all, replica{
			status: string(r.Status), view: int(r.View), primary: s.Primary(r.View),
			commit: int(r.CommitMax), executed: int(r.CommitMin), voters: s.VotersOf(r.View).Members(),
			log: lists.Map(r.Log.Above(0), corerun.OpName), bodies: bodies, logView: int(r.LogView),
		})
	}
	return all
}

func replicasOfVSR(s *vsr.State) (all []replica) {
	for r := range s.Replicas() {
		bodies := map[string]int{}
		for _, e := range s.Bodies(r) {
			bodies[e.String()] = int(e.Op)
		}
		all = append(all, replica{
			status: s.Status(r).String(), view: int(s.View(r)), primary: int(s.View(r)) % s.Replicas(),
			commit: int(s.CommitMax(r)), executed: int(s.CommitMin(r)),
			voters: lists.Span(0, s.Replicas()-1), log: lists.Map(s.Log(r), vsr.Entry.String),
			bodies: bodies, logView: int(s.LogView(r)),
		})
	}
	return all
}

var pageData = regexp.MustCompile(`<script type="application/json" id="data">(.*)</script>`)

func mutantRun(t *testing.T, name string, found *check.Counterexample) run {
	t.Helper()
	page, trace, err := verify.CounterexamplePage(found)
	require.NoError(t, err)
	found = cmp.Or(found.WithLoop, found)
	var html strings.Builder
	require.NoError(t, page.Write(&html, trace))
	r := run{name: name, data: json.RawMessage(pageData.FindStringSubmatch(html.String())[1])}
	for i, e := range trace.Events {
		s := &step{number: i + 2, actions: []action{{Replica: e.Replica, Action: e.Action}}}
		if path := found.Core; path != nil {
			s.was, s.taken = path.Start, &path.Steps[i]
			if i > 0 {
				s.was = path.Steps[i-1].After
			}
			s.before = replicasOfCore(s.was, path.Replicas)
			s.after = replicasOfCore(s.taken.After, path.Replicas)
			s.actions[0].Args = map[string]string{"quorum": fmt.Sprint(s.taken.Quorum.Members())}
		} else {
			s.from, s.to = &found.VSR[i].State, &found.VSR[i+1].State
			s.before, s.after = replicasOfVSR(s.from), replicasOfVSR(s.to)
			arg := found.VSR[i+1].Action.Arg // Its meaning depends on the action.
			s.actions[0].Args = map[string]string{
				"quorum": fmt.Sprint(vsr.ReplicaSet(arg).Members()), "to": strconv.Itoa(arg),
			}
		}
		r.add(s)
	}
	return r
}
