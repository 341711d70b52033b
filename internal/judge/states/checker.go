package states

import (
	"fmt"
	"slices"
)

// Rule is a requirement that an implementation can break.
type Rule struct {
	// Name identifies the rule in reports.
	Name string
	// Section is where "Viewstamped Replication Revisited" states it.
	Section string
	// Text is the requirement in one sentence.
	Text string
}

// Finding is a broken rule.
type Finding struct {
	Rule Rule
	// At is the position that was passed to [Checker.Add].
	At int
	// Message says what the replica did.
	Message string
	// Before and After are the replica's states around the step.
	Before, After State
}

// Counts says what the steps exercised.
type Counts struct {
	Steps, Committed, ViewChanges, CatchUps, Truncations, Restarts, Recoveries int
	// Compared counts executions of an op that another replica had committed first.
	Compared int
}

// Checker judges the steps of one run in their order. It is not safe for concurrent use.
type Checker struct {
	// Violation is the first broken safety rule, or nil. No later step is judged.
	Violation *Finding
	// Deviation is the first step that the spec does not allow and Ignore does not excuse, or nil.
	// Later steps are still checked for safety.
	Deviation *Finding
	// Ignore names the rules whose breach does not end the search for other deviations.
	Ignore []string
	// Excused has the first breach of each of those rules, in the order of the steps.
	Excused []*Finding
	Counts  Counts
	// InferRestarts takes a step that looks like a restart for one. It is for recordings, which
	// need not mark restarts.
	InferRestarts bool

	// unit is the word for a position in a message.
	unit     string
	quorum   int
	root     op
	replicas []replica
	views    map[int]*view
	started  []*view // In ascending order.
	// merges holds the logs that a primary-elect may have stored before its view started.
	merges []merge

	committed log
	commits   []commit       // For each op of committed.
	opOf      map[string]int // The op at which each request is committed.
	// requests holds the committed entries without noops and repeats: what a state machine applies.
	requests []string
	// namesVotes is set once a message named DoViewChange has been sent.
	namesVotes bool
	// underWay is set once a replica has logged an op or entered a view change.
	underWay bool
}

// replica is what the checker knows about one replica.
type replica struct {
	state State
	log   log
	// reported is set once the replica has taken a step.
	reported bool
	// firstView is the view in which the replica began without a view change. It needs no votes.
	firstView int
	// leads is set while the replica acts as the primary of its view.
	leads bool
	duties
	// told is what the duties were at the replica's last promise.
	told duties
	// untoldViews has the views that it has started since then.
	untoldViews []*view
	// unacknowledged has the ops that it has stored since it may last have acknowledged any.
	unacknowledged []*op
	// carried is the length of the prefix of log that it had before it was normal in its view.
	carried int
	// executed is the highest op that the replica has executed, also if a null entry has since
	// lowered the default of State.Executed.
	executed int
	// answers is non-nil from a restart until the replica is normal again. It maps the replicas
	// that have sent a RecoveryResponse since then to the lowest view in which they did.
	answers map[int]int
	// gaps holds the ops of log that are not on disk. Votes share it, so it is never changed.
	gaps gaps
	// restartedAt is the position of the last restart.
	restartedAt int
	// droppedAt has the position of the restart that took an op from log, until log has it again.
	droppedAt map[*op]int
	// gaveUp has the ops that the replica had stored, has dropped, and has not stored since. The value
	// is the last view in which it can have acknowledged the op.
	gaveUp map[*op]int
	// forgotten is the view from before the restart at forgottenAt, which lowered it. It is 0 once
	// the replica has left status recovering.
	forgotten, forgottenAt int
	// rewoundAt is the position of the last restart after which the replica took part in a lower view
	// than before, or 0.
	rewoundAt int
}

// view is the history of one view.
type view struct {
	number  int
	started bool
	// announced is set once another replica can know that the view has started.
	announced bool
	// offer is the latest log with which the primary-elect may have announced the view, or nil.
	offer *log
	// start and log are the primary's first and latest logs.
	start, log log
	// readings holds the logs that start may stand for, if the primary had null entries.
	readings []log
	// held is the length of the prefix of log that each replica has held in this view.
	held  []int
	votes []vote
}

// commit says who first reported an op as committed.
type commit struct{ replica, view int }

// change is a step with the replica's state before it.
type change struct {
	*Step
	at      int
	r       *replica // Already has the new state and log.
	before  State
	oldLog  log
	oldGaps gaps
	// oldAcknowledged is the highest op of oldLog that the replica may have acknowledged by then.
	oldAcknowledged int
	primary         bool // The replica acts as the primary of its view.
}

// New returns a checker for a group of 1 to [ReplicasMax] replicas that begin with empty logs.
func New(replicas int) *Checker {
	c := &Checker{
		quorum: replicas/2 + 1, replicas: make([]replica, replicas), views: map[int]*view{},
		opOf: map[string]int{}, unit: "step",
	}
	for i := range c.replicas {
		c.replicas[i].state.Status = Normal
		c.replicas[i].droppedAt = map[*op]int{}
		c.replicas[i].gaveUp = map[*op]int{}
	}
	c.view(0).started, c.view(0).announced = true, true
	c.started = []*view{c.view(0)}
	return c
}

func (c *Checker) view(number int) *view {
	if c.views[number] == nil {
		c.views[number] = &view{number: number, held: make([]int, len(c.replicas))}
	}
	return c.views[number]
}

func (c *Checker) primaryOf(view int) int { return view % len(c.replicas) }

// Committed returns the op at which a request is committed, or 0.
func (c *Checker) Committed(entry string) int { return c.opOf[entry] }

// LastRequest returns the request that committed last, or "".
func (c *Checker) LastRequest() string {
	if len(c.requests) == 0 {
		return ""
	}
	return c.requests[len(c.requests)-1]
}

// Add judges the next step, whose replica and state must be valid. at is its position in reports.
func (c *Checker) Add(at int, step Step) {
	if c.Violation != nil {
		return
	}
	c.narrowReadings(&step)
	r := &c.replicas[step.Replica]
	x := &change{Step: &step, at: at, r: r, before: r.state, oldLog: r.log, oldGaps: r.gaps}
	c.noteBeginning(x)
	c.noteFollower(x)
	x.oldAcknowledged = r.log.lastAcknowledged(step.Replica)
	whole, known := c.wholeLog(x)
	if !known {
		c.Violation = x.broke(Quorum, "begins its log at op %d, but no replica has reported op %d",
			step.State.LogStart, step.State.Compacted())
		return
	}
	r.state, r.log = step.State, c.intern(r.log, c.nameHeaders(x, whole))
	step.Restart = step.Restart || c.InferRestarts && x.looksRestarted()
	if step.Restart {
		c.forgetUntold(r)
	}
	x.primary = c.leads(x)
	r.leads = x.primary
	x.noteDisk()
	x.noteExecuted()
	if x.acknowledges() {
		c.acknowledge(x.Replica) // A vote of the same step may have come later.
	}
	c.noteReadings(x)
	c.count(x)
	if c.Deviation == nil {
		c.conform(x)
		c.deviate(c.keepsHeaders(x))
		c.deviate(x.executesForward())
		c.deviate(x.executesBodies())
	}
	if x.primary {
		c.lead(x)
	}
	committed := len(c.committed)
	c.Violation = c.safety(x)
	if c.Violation == nil && c.Deviation == nil && len(c.committed) > committed {
		c.deviate(c.commitInOneView(x, committed))
	}
	// A replica that commits an op may have counted its own copy.
	if len(c.committed) > committed {
		c.acknowledge(x.Replica)
	}
	if x.promises() || len(c.committed) > committed {
		c.bind(x.Replica)
	}
}

// noteBeginning records the view in which a replica begins.
func (c *Checker) noteBeginning(x *change) {
	if x.Init && x.State.Status != ViewChange {
		x.r.firstView = x.State.View
	}
	x.r.reported = true
	c.underWay = c.underWay || x.State.Status == ViewChange || x.State.LastOp() > 0
}

// looksInitial reports whether a recorded step shows the view in which its replica began.
func (c *Checker) looksInitial(step Step) bool {
	beganElsewhere := slices.ContainsFunc(c.replicas, func(r replica) bool {
		return r.reported && r.state.Status == Normal && r.state.View != step.State.View
	})
	return !c.underWay && !beganElsewhere && !c.replicas[step.Replica].reported &&
		!step.sent("StartView")
}

// wholeLog returns the replica's log from op 1 on. A checkpoint stands for committed ops. The step
// itself may have committed the last of them, which are then taken from its primary's log or from
// the replica's previous log. The second result is false if no such ops are known.
func (c *Checker) wholeLog(x *change) ([]string, bool) {
	n := x.State.Compacted()
	if n == 0 {
		return x.State.Log, true
	}
	for _, l := range []log{c.committed, c.view(x.State.View).log, x.oldLog} {
		if len(l) >= n {
			return append(l[:n].entries(), x.State.Log...), true
		}
	}
	// A group of one logs, commits and compacts an op in one step. Only its state machine names it.
	if a := x.State.Applied; len(c.replicas) == 1 && a != nil && len(*a) > len(c.requests) {
		prefix := append(x.oldLog.entries(), (*a)[len(c.requests):]...)
		if len(prefix) >= n {
			return append(prefix[:n], x.State.Log...), true
		}
	}
	return nil, false
}

// looksRestarted reports whether only a crash explains the step: the replica began to recover, it
// lost a view of which it had told nobody, or its execution went back while it took no other log.
func (x *change) looksRestarted() bool {
	now, before := x.State, x.before
	if now.Status == Recovering {
		return before.Status != Recovering || now.LastExecuted() < before.LastExecuted() ||
			now.Untrusted && !before.Untrusted
	}
	if now.View < min(before.View, x.r.promised) && now.View >= x.r.told.promised {
		return true
	}
	entered := now.Status == Normal && now.View >= before.View &&
		(before.Status != Normal || now.View > before.View)
	return !entered && x.oldLog.has(x.r.log) && now.LastExecuted() < before.LastExecuted()
}

// lead records the log of a primary as the log of its view.
func (c *Checker) lead(x *change) {
	v := c.view(x.State.View)
	known := x.r.log.shared(v.log)
	if !v.started {
		known = x.r.log.shared(x.oldLog)
		for _, vote := range v.votes {
			known = max(known, x.r.log.shared(vote.log))
		}
		c.start(v, x.r.log)
	}
	for _, o := range x.r.log[known:] {
		o.prepared++
	}
	v.log, v.held[x.Replica] = x.r.log, len(x.r.log)
}

// start records the first log of a view.
func (c *Checker) start(v *view, first log) {
	primary := c.primaryOf(v.number)
	v.started, v.start, v.log, v.held[primary] = true, first, first, len(first)
	i, _ := slices.BinarySearchFunc(c.started, v.number,
		func(w *view, number int) int { return w.number - number })
	c.started = slices.Insert(c.started, i, v)
	r := &c.replicas[primary]
	r.untoldViews = append(r.untoldViews, v)
	if v.number != r.firstView {
		c.Counts.ViewChanges++
	}
}

func (c *Checker) count(x *change) {
	c.Counts.Steps++
	switch normal := x.State.Status == Normal; {
	case x.Restart:
		c.Counts.Restarts++
	case normal && x.before.Status == Recovering:
		c.Counts.Recoveries++
	case !x.r.log.has(x.oldLog):
		c.Counts.Truncations++
	case normal && !x.primary && len(x.r.log) > len(x.oldLog)+1:
		c.Counts.CatchUps++
	}
}

// staysNormal reports whether the replica is normal in the same view before and after the step.
func (x *change) staysNormal() bool {
	return x.before.Status == Normal && x.State.Status == Normal && x.State.View == x.before.View
}

func (x *change) changesLog() bool {
	return len(x.r.log) != len(x.oldLog) || !x.r.log.has(x.oldLog)
}

func (x *change) broke(rule Rule, format string, args ...any) *Finding {
	message := fmt.Sprintf("replica %d ", x.Replica) + fmt.Sprintf(format, args...)
	return &Finding{Rule: rule, At: x.at, Message: message, Before: x.before, After: x.State}
}
