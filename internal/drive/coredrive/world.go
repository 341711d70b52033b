package coredrive

import (
	"bytes"
	"fmt"
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/judge/corerun"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	"github.com/viewstamp/viewstamp/internal/sim"
	"github.com/viewstamp/viewstamp/internal/sim/judged"
	coremodel "github.com/viewstamp/viewstamp/model/core"
)

// world is a state of the cores and of their surroundings. It is immutable.
type world struct {
	// cluster has the cores and their disks.
	cluster *sim.Cluster
	// judge has accepted every step so far.
	judge *judged.Group
	// core is the judge's state of Core.
	core *coremodel.State
	// network has each message that was ever sent.
	network []*packet
	// replicas has the state of each replica.
	replicas [coremodel.ReplicasMax]*replica
	// ahead are the steps that the cores have taken before the run asked for them.
	ahead []label
	// cases are the [coremodel.Cases] of all steps so far.
	cases []string
}

// replica stands for one state of a core and its disk.
type replica struct {
	// key is equal for two states if the core would act alike in them.
	key string
	// boots counts its restarts.
	boots int
	// effects has what each input that was tried does to this state.
	effects map[cause]effect
}

// effect is what an input does.
type effect struct {
	// steps are the steps of Core that it causes.
	steps []label
	// changes is set if the replica changes, or sends a new message.
	changes bool
}

// driver tries inputs on forks of one cluster.
type driver struct {
	// steps are those that the judge has accepted during the present input.
	steps []label
	// cases counts their cases.
	cases map[string]int
	// core is the state after the last of them.
	core *coremodel.State
	// rejection is the first step that Core has refused, or the first panic of a core. It ends the
	// play, in whichever fork it occurs.
	rejection string
	// tries counts the inputs, and so gives each request and read a number of its own.
	tries int
}

// noState is a state machine that forks can share.
type noState struct{}

func (noState) Execute(*wire.Prepare) []byte     { return nil }
func (noState) Checksum() wire.Checksum          { return wire.Checksum{} }
func (noState) AppendSnapshot(dst []byte) []byte { return dst }
func (noState) Restore([]byte) error             { return nil }

// start boots the cores for a run. They have the built-in defect of that name, if there is one.
func (d *driver) start(run *corerun.Run, defect string) (world, error) {
	constants := run.Start().State.Config
	defects, _ := vsr.ParseDefect(defect) // Any other name gives none.
	judge := judged.New(constants.VotersOf(0).Count(), d.reject)
	judge.PreVote, judge.Members = true, memberList(constants, run.Replicas)
	judge.Seals = defect != defectNoSeal
	if constants.Replicated {
		judge.Policy = vsr.PolicyReplicated
	}
	d.cases = map[string]int{}
	judge.Observe(d.cases, func(s *coremodel.State, step *coremodel.Step) {
		d.steps, d.core = append(d.steps, labelOf(s.Config, step)), s
	})
	config := sim.Config{
		Seed: 1, Replicas: run.Replicas, Timers: vsr.DefaultTimers(), Server: judge, Defects: defects,
		Checkpoints: sim.Checkpoints{ChunkBytes: 1 << 20},
		Machine:     func() statemachine.Machine { return noState{} },
		OnRead:      func(int, vsr.ReadReady) {}, OnReadRefused: func(int, vsr.ReadRefused) {},
	}
	if run.Checkpoints {
		config.Suffix = 1 // Otherwise every message has the whole log, and no transfer is needed.
	}
	cluster, err := sim.NewCluster(config)
	if err != nil {
		return world{}, fmt.Errorf("boot the cores of run %s: %w", run.Name, err)
	}
	w := world{cluster: cluster, judge: judge, core: d.core, ahead: d.steps}
	for r := range run.Replicas {
		w.replicas[r] = w.observe(r, 0)
	}
	return w, nil
}

// memberList returns a list that has every epoch of the constants.
func memberList(constants *coremodel.Config, nodes int) *members.List {
	list := members.Founders("", make([]members.Address, nodes))
	list.Epochs = nil
	for number, first := range slices.Sorted(maps.Keys(constants.Voters)) {
		list.Epochs = append(list.Epochs, members.Epoch{
			Number: members.EpochNumber(number), Voters: members.Nodes(constants.Voters[first]),
		})
	}
	return list
}

func (d *driver) reject(why string) {
	if d.rejection == "" {
		d.rejection = why
	}
}

// observe returns the present state of a replica, without the ticks that its timers have counted.
func (w *world) observe(r, boots int) *replica {
	c, state := w.cluster, &replica{boots: boots, effects: map[cause]effect{}}
	if c.Up(r) {
		c.Core(r).ForgetTime()
		pending := []byte{byte(c.Writes(r)), byte(c.Reads(r)), byte(c.Executes(r))}
		state.key = string(c.Core(r).AppendKey(pending))
	}
	return state
}

// try returns the world after one input, and what the input has done.
func (d *driver) try(w world, in input) (next world, did effect) {
	r, before := in.replica, w.replicas[in.replica]
	if known, ok := before.effects[in.what]; ok && !known.changes && known.steps == nil {
		return w, known
	}
	defer func() {
		if contradiction := recover(); contradiction != nil {
			d.reject(fmt.Sprint("a core panics: ", contradiction))
			next, did = w, effect{}
		}
	}()
	d.tries++
	next, d.steps, d.core = w, nil, w.core
	clear(d.cases)
	next.judge = w.judge.Fork()
	next.cluster = w.cluster.Fork(r, next.judge)
	in.what.apply(next.cluster, next.judge, r)

	boots := before.boots
	if _, restarts := in.what.(boot); restarts {
		boots++
	}
	next.core, next.replicas[r] = d.core, next.observe(r, boots)
	next.cases = slices.AppendSeq(slices.Clip(w.cases), maps.Keys(d.cases))
	for _, p := range next.cluster.Packets() {
		next.send(&packet{p, boots})
	}
	// One write of a checkpoint begins the next, so the key does not show its completion.
	did = effect{steps: d.steps, changes: len(next.network) > len(w.network) ||
		next.replicas[r].key != before.key || in.what == finishWrite && w.cluster.Writes(r) > 0}
	before.effects[in.what] = did
	return next, did
}

// send adds a packet to the network, unless that boot has sent it before.
func (w *world) send(p *packet) {
	if w.has(p) {
		return
	}
	var err error
	if p.Message, err = wire.Decode(p.Frame); err != nil {
		panic(fmt.Sprintf("r%d sends a frame that cannot be decoded: %v", p.From, err))
	}
	w.network = append(slices.Clip(w.network), p)
}

func (w *world) has(p *packet) bool {
	return slices.ContainsFunc(w.network, func(q *packet) bool {
		return q.To == p.To && q.boot == p.boot && bytes.Equal(q.Frame, p.Frame)
	})
}
