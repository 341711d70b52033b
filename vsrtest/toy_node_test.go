package vsrtest_test

import (
	"encoding/json"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/vsrtest"
)

// toy is a replica with a slow disk. A sync stores its view, log view and log at once, and each
// promise waits for the sync. A Prepare beyond the end of the log leaves null entries.
// Its switches select variations and bugs.
type toy struct {
	on                     map[string]bool
	me, n                  int
	random                 *rand.Rand
	status                 string
	mem, disk              toyLog
	commit, executed, base int
	applied                []string
	acks                   map[int]int
	votes                  map[int]toyMessage
	held                   []vsrtest.Message
	halfDone               bool
	out                    vsrtest.Output
}

type toyLog struct {
	view, logView int
	log           []string
}

type toyMessage struct {
	Kind                            string
	View, LogView, Op, Commit, Base int      `json:",omitempty"`
	Log                             []string `json:",omitempty"`
}

func newToy(switches string) func() vsrtest.Node {
	on := map[string]bool{}
	for _, s := range strings.Fields(switches) {
		on[s] = true
	}
	return func() vsrtest.Node { return &toy{on: on} }
}

func (t *toy) leader() int   { return t.mem.view % t.n }
func (t *toy) normal() bool  { return t.status == vsrtest.Normal }
func (t *toy) primary() bool { return t.normal() && t.leader() == t.me }

func beforeNull(log []string) int {
	if i := slices.Index(log, ""); i >= 0 {
		return i
	}
	return len(log)
}

func (t *toy) stored() (n int) {
	for n < min(beforeNull(t.mem.log), len(t.disk.log)) && t.mem.log[n] == t.disk.log[n] {
		n++
	}
	return n
}

func (t *toy) viewStored() bool {
	return t.mem.view == t.disk.view && t.mem.logView == t.disk.logView
}

func (t *toy) synced() bool { return t.viewStored() && slices.Equal(t.mem.log, t.disk.log) }

func (t *toy) send(to int, m toyMessage, wait bool) {
	m.View = t.mem.view
	body, _ := json.Marshal(m)
	for r := range t.n {
		if r == t.me || to >= 0 && r != to {
			continue
		}
		if x := (vsrtest.Message{To: r, Kind: m.Kind, Message: body}); wait {
			t.held = append(t.held, x)
		} else {
			t.out.Send = append(t.out.Send, x)
		}
	}
}

// lead sends a primary's message, once its view is on the disk.
func (t *toy) lead(to int, m toyMessage) {
	m.Commit, m.Base = t.commit, t.base
	t.send(to, m, !t.viewStored() && !t.on["start_before_view"])
}

func (t *toy) ack() {
	switch {
	case !t.normal() || t.primary():
	case t.on["ack_early"] && t.viewStored():
		t.send(t.leader(), toyMessage{Kind: "PrepareOK", Op: beforeNull(t.mem.log)}, false)
	case t.viewStored() || t.on["ack_before_view"]:
		t.send(t.leader(), toyMessage{Kind: "PrepareOK", Op: t.stored()}, false)
	}
}

func (t *toy) sync() {
	if t.synced() {
		return
	}
	if adopts := t.mem.logView != t.disk.logView; adopts && !t.halfDone {
		t.halfDone = true
		switch {
		case t.on["view_first"]: // The log view is stored before its log.
			t.disk.view, t.disk.logView = t.mem.view, t.mem.logView
			return
		case t.on["rewrite"]: // The old log is cut before the new one is written.
			t.disk.log = t.disk.log[:min(len(t.disk.log), t.executed)]
			return
		}
	}
	t.disk, t.halfDone = toyLog{t.mem.view, t.mem.logView, slices.Clone(t.mem.log)}, false
	t.out.Send, t.held = append(t.out.Send, t.held...), nil
	t.ack()
	t.advance()
}

func (t *toy) enter(view int) {
	t.mem.view, t.status, t.votes, t.held = view, vsrtest.ViewChange, map[int]toyMessage{}, nil
	t.vote()
}

func (t *toy) vote() {
	v := toyMessage{
		Kind: "DoViewChange", LogView: t.mem.logView, Log: slices.Clone(t.mem.log), Commit: t.executed,
	}
	t.send(-1, toyMessage{Kind: "StartViewChange"}, false)
	if t.leader() == t.me {
		t.votes[t.me] = v
	} else {
		t.send(t.leader(), v, !t.synced() && !t.on["vote_before_view"])
	}
}

// union fills the null entries of a log, and extends it, from another log of the same view.
func union(log, other []string) []string {
	log = slices.Clone(log)
	for i, e := range other {
		if i == len(log) {
			log = append(log, e)
		} else if log[i] == "" {
			log[i] = e
		}
	}
	return log
}

func (t *toy) merge() {
	best, commit := -1, 0
	var log []string
	for r := range t.n {
		v, voted := t.votes[r]
		if commit = max(commit, v.Commit); voted && v.LogView > best {
			best, log = v.LogView, nil
		}
		if voted && v.LogView == best {
			log = union(log, v.Log)
		}
	}
	if t.on["careful"] && beforeNull(log) < len(log) && len(t.votes) < t.n {
		return // A null entry is no nack, so it waits for all votes.
	}
	// Acknowledgements are cumulative, so nobody has committed an op above a null entry.
	t.mem.log, t.mem.logView, t.status = log[:beforeNull(log)], t.mem.view, vsrtest.Normal
	t.commit, t.acks, t.held = max(t.commit, commit), map[int]int{}, nil
	t.lead(-1, toyMessage{Kind: "StartView", Log: t.mem.log})
}

func (t *toy) adopt(m toyMessage) {
	switch {
	case m.View > t.mem.logView && t.on["adopt_null"] && m.Kind == "StartView":
		// It forgets its unexecuted ops, and fetches them again.
		t.mem.log = union(t.mem.log[:t.executed], make([]string, len(m.Log)))
	case m.View > t.mem.logView:
		t.mem.log = m.Log
	case t.on["old_checkpoint"] && t.normal() && m.Base > 0 && m.Base < t.executed:
		// A late checkpoint replaces the state machine, and wipes the journal above it.
		t.mem.log = union(m.Log[:m.Base], make([]string, len(t.mem.log)))
		t.executed, t.base, t.applied = m.Base, m.Base, slices.Clone(m.Log[:m.Base])
		t.halfDone = true // Execution goes on in the next step.
		return
	case t.on["repeat_null"] && t.normal() && m.Kind == "StartView" && len(m.Log) < len(t.mem.log):
		// A repeated StartView wipes the journal above its end, but the head stays.
		t.mem.log = union(union(t.mem.log[:t.executed], m.Log), make([]string, len(t.mem.log)))
	default:
		t.mem.log = union(t.mem.log, m.Log)
	}
	if !t.normal() || m.View > t.mem.view {
		t.held = nil
	}
	t.mem.view, t.mem.logView, t.status = m.View, m.View, vsrtest.Normal
	t.commit = max(t.commit, m.Commit)
	t.ack()
	t.advance()
}

func (t *toy) reply(entry string) {
	client, number, _ := strings.Cut(entry, ".")
	n, _ := strconv.Atoi(number)
	t.out.Replies = append(t.out.Replies, vsrtest.Reply{Client: client, Number: n})
}

func (t *toy) advance() {
	if t.primary() && (t.viewStored() || t.on["start_before_view"]) {
		t.acks[t.me] = t.stored()
		if t.on["count_self"] {
			t.acks[t.me] = len(t.mem.log)
		}
		var heights []int
		for r := range t.n {
			heights = append(heights, t.acks[r])
		}
		slices.Sort(heights)
		t.commit = max(t.commit, heights[(t.n-1)/2])
	}
	for t.normal() && t.executed < min(t.commit, beforeNull(t.mem.log)) {
		t.applied = append(t.applied, t.mem.log[t.executed])
		t.executed++
		if t.primary() {
			t.reply(t.mem.log[t.executed-1])
		}
	}
	if t.on["checkpoints"] {
		t.base = max(t.base, min(t.executed, t.stored())/3*3)
	}
}

func (t *toy) receive(from int, m toyMessage) {
	switch {
	case m.Kind == "GetState" || m.Kind == "Recovery":
		if t.primary() && m.View <= t.mem.view {
			answers := map[string]string{"GetState": "NewState", "Recovery": "RecoveryResponse"}
			t.lead(from, toyMessage{Kind: answers[m.Kind], Log: t.mem.log})
		}
	case m.View < t.mem.view:
	case m.Kind == "StartViewChange" || m.Kind == "DoViewChange":
		if m.View > t.mem.view {
			t.enter(m.View)
		}
		if m.Kind == "DoViewChange" && t.status == vsrtest.ViewChange {
			t.votes[from] = m
			if len(t.votes) > t.n/2 {
				t.merge()
			}
		}
	case m.Kind == "StartView" || m.Kind == "NewState" || m.Kind == "RecoveryResponse":
		t.adopt(m)
	case m.Kind == "PrepareOK":
		if t.primary() && m.View == t.mem.view {
			t.acks[from] = max(t.acks[from], m.Op)
			t.advance()
		}
	case m.View > t.mem.view || t.status == vsrtest.ViewChange:
		t.send(from, toyMessage{Kind: "GetState"}, false)
	case t.normal():
		if m.Kind == "Prepare" && (!t.on["no_gaps"] || m.Op <= len(t.mem.log)+1) {
			t.mem.log = union(t.mem.log, append(make([]string, m.Op-1), m.Log...))
		}
		if m.Kind == "Commit" && beforeNull(t.mem.log) < m.Op {
			t.send(from, toyMessage{Kind: "GetState"}, false)
		}
		t.commit = max(t.commit, m.Commit)
		t.ack()
		t.advance()
	}
}

func (t *toy) boot() {
	if t.on["boot_null"] && t.me == 1 && len(t.disk.log) > t.executed && t.random.IntN(2) == 0 {
		t.disk.log[len(t.disk.log)-1] = "" // The boot takes the last op for a torn write.
	}
	if t.on["empty_is_new"] && len(t.disk.log) == 0 && t.me != 0 {
		t.disk = toyLog{} // An empty log is taken for a new replica.
	}
	t.mem = toyLog{t.disk.view, t.disk.logView, slices.Clone(t.disk.log)}
	t.base = min(t.base, beforeNull(t.mem.log))
	t.commit, t.executed, t.applied = t.base, t.base, slices.Clone(t.mem.log[:t.base])
	t.status, t.held, t.halfDone = vsrtest.Recovering, nil, false
}

func (t *toy) Handle(in vsrtest.Input) (vsrtest.Output, error) {
	t.out = vsrtest.Output{}
	switch in.Type {
	case vsrtest.Init:
		*t = toy{on: t.on, me: in.Replica, n: in.Replicas, status: vsrtest.Normal, acks: map[int]int{}}
		t.random = rand.New(rand.NewPCG(in.Seed, uint64(t.me))) //nolint:forbidigo // Seeded.
		if t.on["begin_1"] || t.on["begin_apart"] && t.me == 1 {
			t.mem, t.disk = toyLog{view: 1, logView: 1}, toyLog{view: 1, logView: 1}
		}
	case vsrtest.Request:
		entry := vsrtest.Entry(in.Client, in.Number)
		if i := slices.Index(t.mem.log, entry); t.primary() && i < 0 {
			t.mem.log = append(slices.Clip(t.mem.log), entry)
			t.lead(-1, toyMessage{Kind: "Prepare", Op: len(t.mem.log), Log: []string{entry}})
		} else if t.primary() && i < t.executed {
			t.reply(entry)
		}
	case vsrtest.Deliver:
		var m toyMessage
		if err := json.Unmarshal(in.Message, &m); err != nil {
			return t.out, err
		}
		t.receive(in.From, m)
	case vsrtest.Tick:
		switch {
		case t.primary():
			t.lead(-1, toyMessage{Kind: "Commit", Op: len(t.mem.log)})
		case t.status == vsrtest.ViewChange:
			t.vote()
		case !t.normal():
			t.send(-1, toyMessage{Kind: "Recovery"}, false)
		}
		t.sync()
		t.sync()
	case vsrtest.Timeout:
		if !t.primary() {
			t.enter(t.mem.view + 1)
		}
	case vsrtest.Restart:
		t.boot()
	}
	if t.on["fast"] {
		t.sync()
		t.sync()
	} else if t.random.IntN(2) == 0 {
		t.sync()
	}
	t.report()
	return t.out, nil
}

func (t *toy) report() {
	log := t.mem.log
	s := vsrtest.State{Status: t.status, View: t.mem.view, Commit: t.commit, Executed: new(t.executed)}
	base := min(t.base, len(log))
	s.Log, s.LogStart = log[base:], base+1
	s.Applied = new(append([]string{}, t.applied...))
	for i := base; i < len(log); i++ {
		if log[i] != "" && (i >= len(t.disk.log) || t.disk.log[i] != log[i]) {
			s.Unstored = append(s.Unstored, i+1)
		}
	}
	t.out.State = s
}
