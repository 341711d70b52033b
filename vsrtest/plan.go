package vsrtest

import "slices"

// The remainder of a seed divided by runKinds selects the kind of its run.
const (
	directedRun = iota
	randomRun
	adversarialRun
	outageRun
	runKinds
)

// stepsPerReplica gives the default of Options.Steps.
const stepsPerReplica = 100

// longLogs are the log lengths that successive long runs reach. They are common sizes of buffers,
// batches and checkpoint intervals. The list has one entry for each long run among the first 200
// seeds.
var longLogs = []int{
	64, 16, 128, 32, 256, 100, 64, 16, 32, 128, 50, 16, 1024,
	32, 64, 100, 16, 256, 32, 64, 128, 16, 50, 32, 64,
}

// scriptSeeds is large enough that the seeds up to it play every directed schedule (a script, see
// built_in.go) once without random steps, whatever the options.
const scriptSeeds = 200

// seeds yields the seeds of a test. One run of each kind comes first, and shows the plainest bugs.
// The scripts follow, because a random run may need a thousand steps to find a bug that a script
// shows in twenty.
func (o Options) seeds(yield func(uint64) bool) {
	for _, early := range []bool{true, false} {
		for i := range uint64(o.Seeds) {
			seed := o.FirstSeed + i
			if early && seed > scriptSeeds {
				break
			}
			isEarly := seed < runKinds || seed <= scriptSeeds && seed%runKinds == directedRun
			if early == isEarly && !yield(seed) {
				return
			}
		}
	}
}

// run plays one seed, independently of all other seeds. It also returns what became of the
// scenario that the seed began with, which is nil for the other kinds of run.
func (t *tester) run(seed uint64) (c *cluster, script *performance) {
	c = t.newCluster(t.options.Recovery, seed)
	x, steps := newChooser(c, 0), t.options.Steps
	// index counts the runs of this kind. The modulus keeps it within an int of 32 bits.
	index := int(seed / runKinds % (1 << 30))
	switch kind, n := seed%runKinds, len(t.nodes); {
	case kind == directedRun && n >= 3:
		script = t.directed(x, index)
	case kind == adversarialRun && index%2 == 1:
		t.long(newAdversary(x), longLogs[index/2%len(longLogs)])
	case kind == adversarialRun:
		newAdversary(x).attack(steps)
	case kind == outageRun && tolerated(n) > 0:
		t.beforeOutage(x, index)
	default:
		x.run(max(pick(x, steps/8, steps/4, steps/2, steps, steps), 1))
	}
	c.settle(patience)
	if seed%runKinds == randomRun && tolerated(len(t.nodes)) > 0 {
		newAdversary(x).idle(t.scaled(idlePeriods))
	}
	t.note(c)
	return c, script
}

// scaled multiplies a count by the ratio of Options.Steps to its default. The result is at least 1.
func (t *tester) scaled(ops int) int {
	return max(ops*t.options.Steps/(stepsPerReplica*len(t.nodes)), 1)
}

// directed plays a script. The first runs play each script exactly. Later runs add random steps,
// and go on from the state that the script has reached.
func (t *tester) directed(x *chooser, index int) *performance {
	all := x.scripts()
	s, exact := all[index%len(all)], index <= len(all)
	p := t.follow(x, s, !exact && x.chance(0.7))
	if !exact && x.schedule.Outage == nil {
		newAdversary(x).attack(t.options.Steps)
	}
	return p
}

// long plays a run with a long log. It runs the adversary, which injects targeted faults, at the
// start, just before the log reaches the given length, and again beyond that length.
func (t *tester) long(a *adversary, length int) {
	length = t.scaled(length)
	a.attack(t.options.Steps / 8)
	a.grow(length - 3)
	a.attack(t.options.Steps / 2)
	a.grow(length + length/8 + 2)
	a.attack(t.options.Steps)
}

// beforeOutage plays the steps of a run that has an outage, and chooses the outage. index counts
// the runs of this kind. An outage takes a minority down or, with Options.OneWay, may keep one
// replica from sending or from receiving.
func (t *tester) beforeOutage(x *chooser, index int) {
	n, kind := len(t.nodes), down
	if t.options.OneWay {
		if index%2 == 1 {
			kind = []string{deaf, mute}[index/2/n%2]
		}
		index /= 2
	}
	// A turn is n runs, in which the outage begins at each replica once. In turn 0, the group has had
	// no other faults. In turn 1, the other replicas also time out just before the outage. In later
	// turns, random faults and the adversary come first.
	turn := index / n
	if turn >= 2 && x.chance(0.25) {
		x.run(t.options.Steps / 2)
	}
	a := newAdversary(x)
	if turn >= 2 {
		a.attack(t.options.Steps)
	}
	if turn < 2 || x.chance(0.4) {
		a.heal()
		a.grow(a.checker.Counts.Committed + 2)
	}
	o := &Outage{Kind: kind, Replicas: x.minority(index), Requests: 2}
	switch {
	case kind != down:
		o.Replicas = []int{(x.topView(x.all()) + index) % n}
	case index%50 == 10: // A primary may keep ops for a missing backup until a buffer is full.
		o.Requests = min(t.scaled(300), outageRequestsMax)
	case index%8 == 5:
		o.Requests = min(t.scaled(70), outageRequestsMax)
	}
	if turn == 1 || turn > 1 && x.chance(0.25) {
		for _, r := range slices.DeleteFunc(x.all(), o.affects) {
			x.play(Step{Type: Timeout, Replica: r})
		}
	}
	x.schedule.Outage = o
}
