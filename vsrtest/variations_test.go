package vsrtest_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/vsrtest"
)

// variations are safe ways in which readers of the paper differ. Each seed draws a combination.
type variations struct {
	batches, executesOnTick, commitBeyondLog, lowersCommit, backupCommits bool
	votesToSelf, votesAtOnce, waitsForAll, retractsViewChange, noOp       bool
	ownNames, silent, buffers, backupsServe, resumesByViewChange          bool
	// compacts reports only the ops that are not executed. logsRepeats skips a repeated request at
	// execution. preparesEarly makes a primary's own copy of an op durable only on the next tick.
	compacts, logsRepeats, preparesEarly bool
	// transfer is the status during state transfer to a later view: "" keeps the old view,
	// "normal" and "view_change" report the new view with the old log.
	transfer string
}

type note struct {
	Kind                          string
	View, Op, Commit, Last, Nonce int
	Log                           []string
}

// variant is a second implementation, written apart from the examples.
type variant struct {
	variations
	durable                                bool
	me, n                                  int
	status                                 string
	view, last, voted, commit, done, nonce int
	log, applied                           []string
	synced                                 int
	waiting, lost                          bool
	oks                                    map[int]int
	changing                               map[int]bool
	votes                                  map[int]note
	early                                  map[int]string
	out                                    vsrtest.Output
}

func (v *variant) leads() bool { return v.status == "normal" && v.view%v.n == v.me }

func (v *variant) send(to int, m note) {
	m.View = v.view
	body, _ := json.Marshal(m)
	if v.ownNames {
		m.Kind = strings.ToLower(m.Kind)
	}
	v.out.Send = append(v.out.Send, vsrtest.Message{To: to, Kind: m.Kind, Message: body})
}

func (v *variant) all(m note) {
	for to := range v.n {
		if to != v.me {
			v.send(to, m)
		}
	}
}

func (v *variant) reset() {
	v.oks, v.changing, v.votes, v.early = map[int]int{}, map[int]bool{}, map[int]note{},
		map[int]string{}
}

func (v *variant) reply(entry string) {
	var r vsrtest.Reply
	if _, err := fmt.Sscanf(entry, "%1s.%d", &r.Client, &r.Number); err == nil && !v.silent {
		v.out.Replies = append(v.out.Replies, r)
	}
}

func (v *variant) Handle(in vsrtest.Input) (vsrtest.Output, error) {
	v.out = vsrtest.Output{}
	switch in.Type {
	case vsrtest.Init:
		random := rand.New(rand.NewPCG(in.Seed, 1)) //nolint:forbidigo // Seeded by the run.
		*v = variant{durable: v.durable, me: in.Replica, n: in.Replicas, status: "normal"}
		for _, on := range []*bool{
			&v.batches, &v.executesOnTick, &v.commitBeyondLog, &v.lowersCommit, &v.backupCommits,
			&v.votesToSelf, &v.votesAtOnce, &v.waitsForAll, &v.retractsViewChange, &v.noOp,
			&v.ownNames, &v.silent, &v.buffers, &v.backupsServe, &v.resumesByViewChange,
			&v.compacts, &v.logsRepeats, &v.preparesEarly,
		} {
			*on = random.IntN(3) == 0
		}
		v.transfer = []string{"", "normal", "view_change"}[random.IntN(3)]
		v.reset()
	case vsrtest.Request:
		entry := vsrtest.Entry(in.Client, in.Number)
		if i := slices.Index(v.log, entry); i >= 0 && i < v.done && v.leads() {
			v.reply(entry)
		} else if (i < 0 || v.logsRepeats) && v.leads() {
			v.log = append(v.log, entry)
			if !v.batches {
				v.all(note{Kind: "Prepare", Op: len(v.log), Log: []string{entry}, Commit: v.commit})
			}
		}
	case vsrtest.Deliver:
		var m note
		if err := json.Unmarshal(in.Message, &m); err != nil {
			return v.out, err
		}
		v.receive(in.From, m)
	case vsrtest.Tick:
		v.tick()
	case vsrtest.Timeout:
		if !v.lost {
			v.change(v.view + 1)
		}
	case vsrtest.Restart:
		v.restart()
	}
	if v.status == "normal" && !v.waiting && (!v.executesOnTick || in.Type == vsrtest.Tick) {
		v.execute()
	}
	v.out.State = v.state()
	return v.out, nil
}

func (v *variant) execute() {
	for ; v.done < min(v.commit, len(v.log)); v.done++ {
		entry := v.log[v.done]
		if v.logsRepeats && slices.Contains(v.applied, entry) {
			continue
		}
		v.applied = append(v.applied, entry)
		if v.leads() {
			v.reply(entry)
		}
	}
}

func (v *variant) state() vsrtest.State {
	s := vsrtest.State{Status: v.status, View: v.view, Log: v.log, Commit: v.commit, Executed: &v.done}
	if v.compacts && v.done <= len(v.log) {
		s.Log, s.LogStart = v.log[v.done:], v.done+1
	}
	if v.logsRepeats {
		s.Applied = &v.applied
	}
	return s
}

func (v *variant) restart() {
	v.reset()
	v.commit, v.done, v.applied = 0, 0, nil
	switch {
	case !v.durable:
		v.nonce++
		v.status, v.lost, v.waiting, v.log, v.last = "recovering", true, false, nil, 0
		v.voted = v.view
	case v.preparesEarly && v.leads():
		v.log = v.log[:v.synced:v.synced]
		v.change(v.view + 1)
	case v.resumesByViewChange:
		v.change(v.view + 1)
	}
}

// commitAcknowledged commits what a quorum has on disk.
func (v *variant) commitAcknowledged() {
	own := len(v.log)
	if v.preparesEarly {
		own = v.synced
	}
	held := append(slices.Collect(maps.Values(v.oks)), own)
	slices.Sort(held)
	if len(held) > v.n/2 {
		v.commit = max(v.commit, held[len(held)-1-v.n/2])
	}
}

func (v *variant) tick() {
	v.synced = len(v.log)
	if v.preparesEarly && v.leads() {
		v.commitAcknowledged()
	}
	switch from := min(v.commit, len(v.log)); {
	case v.lost:
		v.all(note{Kind: "Recovery", Nonce: v.nonce})
	case v.waiting:
		v.send(v.view%v.n, note{Kind: "GetState"})
	case v.status == "view_change":
		v.all(note{Kind: "StartViewChange"})
		v.start(true)
	case v.leads():
		v.all(note{Kind: "Prepare", Op: from + 1, Log: v.log[from:], Commit: v.commit})
	}
}

func (v *variant) change(view int) {
	v.reset()
	v.status, v.view, v.waiting = "view_change", view, false
	v.all(note{Kind: "StartViewChange"})
	if v.votesAtOnce {
		v.vote()
	}
}

func (v *variant) vote() {
	m := note{Kind: "DoViewChange", Log: slices.Clone(v.log), Last: v.last, Commit: v.commit}
	v.voted = v.view
	if v.view%v.n != v.me || v.votesToSelf {
		v.send(v.view%v.n, m)
	} else {
		v.votes[v.me] = m
	}
}

func (v *variant) start(patient bool) {
	if v.view%v.n != v.me || len(v.votes) <= v.n/2 || v.waitsForAll && !patient && len(v.votes) < v.n {
		return
	}
	var best note
	commit := 0
	for _, from := range slices.Sorted(maps.Keys(v.votes)) {
		m := v.votes[from]
		if cmp.Or(m.Last-best.Last, len(m.Log)-len(best.Log)) > 0 {
			best = m
		}
		commit = max(commit, m.Commit)
	}
	if v.adopt(note{View: v.view, Log: best.Log, Commit: commit}); v.noOp {
		v.log = append(v.log, "noop")
	}
	v.synced = len(v.log)
	v.all(note{Kind: "StartView", Log: v.log, Commit: v.commit})
}

func (v *variant) adopt(m note) {
	v.reset()
	v.status, v.view, v.last, v.log = "normal", m.View, m.View, slices.Clone(m.Log)
	v.waiting, v.lost, v.voted = false, false, m.View
	v.commit = max(v.commit, m.Commit)
	if v.lowersCommit {
		v.commit = m.Commit
	}
	if !v.leads() {
		v.send(v.view%v.n, note{Kind: "PrepareOK", Op: len(v.log)})
	}
}

func (v *variant) receive(from int, m note) {
	current := v.status == "normal" && !v.waiting
	switch {
	case m.Kind == "RecoveryResponse" && v.lost && m.Nonce == v.nonce:
		v.votes[from] = m
		view := v.view
		for _, answer := range v.votes {
			view = max(view, answer.View)
		}
		if p, ok := v.votes[view%v.n]; ok && p.View == view && len(v.votes) > v.n/2 {
			v.adopt(p)
		}
	case v.lost:
	case m.Kind == "Recovery" && current:
		v.send(from, note{Kind: "RecoveryResponse", Nonce: m.Nonce, Log: v.log, Commit: v.commit})
	case m.Kind == "GetState" && current && (v.leads() || v.backupsServe):
		v.send(from, note{Kind: "NewState", Log: v.log, Commit: v.commit})
	case m.Kind == "Prepare" && v.retractsViewChange && v.status == "view_change" && !v.waiting &&
		m.View == v.last && v.voted == v.last:
		v.status, v.view = "normal", v.last // It has not voted, so it may return.
	case m.View < v.view:
	case m.Kind == "StartViewChange" || m.Kind == "DoViewChange":
		if m.View > v.view {
			v.change(m.View)
		}
		if v.status != "view_change" || v.waiting {
			return
		}
		v.changing[from] = true
		if m.Kind == "DoViewChange" {
			v.votes[from] = m
		} else if len(v.changing) >= v.n/2 {
			v.vote()
		}
		v.start(false)
	case m.Kind == "StartView" || m.Kind == "NewState":
		if m.View%v.n != v.me && (m.View > v.view || !current || len(m.Log) > len(v.log)) {
			v.adopt(m)
		}
	case m.Kind == "Prepare":
		v.prepare(from, m, current)
	case m.Kind == "PrepareOK" && v.leads() && m.View == v.view:
		v.oks[from] = max(v.oks[from], m.Op)
		v.commitAcknowledged()
	}
}

func (v *variant) prepare(from int, m note, current bool) {
	if m.View > v.view || !current {
		if v.transfer != "" {
			v.status, v.view, v.waiting = v.transfer, m.View, true
		}
		v.send(from, note{Kind: "GetState"})
		return
	}
	for i, entry := range m.Log {
		if v.buffers || m.Op <= len(v.log)+1 {
			v.early[m.Op+i] = entry
		}
	}
	for v.early[len(v.log)+1] != "" {
		v.log = append(v.log, v.early[len(v.log)+1])
	}
	v.commit = max(v.commit, min(m.Commit, len(v.log)))
	if v.commitBeyondLog {
		v.commit = max(v.commit, m.Commit)
	}
	if v.backupCommits && !v.preparesEarly && v.n == 3 { // This backup and the primary are a quorum.
		v.commit = max(v.commit, len(v.log))
	}
	if m.Op > len(v.log)+1 {
		v.send(from, note{Kind: "GetState"})
	}
	v.send(from, note{Kind: "PrepareOK", Op: len(v.log)})
}

func TestSafeVariationsPass(t *testing.T) {
	t.Parallel()
	seeds := longtest.Size(1000, 60)
	for _, replicas := range []int{3, 5} {
		for _, recovery := range []vsrtest.Recovery{"none", "diskless", "durable"} {
			t.Run(fmt.Sprintf("%d/%s", replicas, recovery), func(t *testing.T) {
				t.Parallel()
				vsrtest.Test(t, func() vsrtest.Node { return &variant{durable: recovery == "durable"} },
					vsrtest.Options{Replicas: replicas, Recovery: recovery, Seeds: seeds * 3 / replicas})
			})
		}
	}
}
