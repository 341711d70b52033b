package coredrive

import (
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/judge/corecheck"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/model/core"
	"github.com/viewstamp/viewstamp/traces"
)

// cluster is the hosts of one run, their network, and the validator of their events.
type cluster struct {
	// run has the settings. The caller gives the steps.
	run *Run
	// members is nil unless the run has learners or changes of voters.
	members *members.List
	// nodes has one node for each replica.
	nodes []*node
	// network has each message that was ever sent. A message can arrive any number of times.
	network []*packet
	// checksums has the checksum of each prepare that was sent.
	checksums map[Name]wire.Checksum
	// now counts the steps that were asked for. It is the hosts' clock.
	now uint64
	// victims are the replicas that may have lost data to a fault.
	victims core.Replicas

	// judge validates each event.
	judge *corecheck.Checker
	// state is the judge's state of Core.
	state *core.State
	// taken has each step that the judge has accepted.
	taken []Taken
	// cases counts the [core.Cases] of those steps.
	cases map[string]int
	// onStep, if it is not nil, gets each of those steps with its own cases.
	onStep func(step *core.Step, cases map[string]int)

	// goal is the choice that the hosts are asked for.
	goal Choice
	// reached is set once a host has made that choice. The hosts then get no further input.
	reached bool
	// missed says why a fault of the current step has struck nothing, or is empty.
	missed string
	// failure is the first thing that has gone wrong. It ends the run.
	failure string
}

// packet is a message in the network.
type packet struct {
	wire.Message

	// from and to are replicas.
	from, to int
	// delivered is set once the packet has arrived.
	delivered bool
}

// start boots the hosts of a run on new disks. The caller must call stop.
func start(run *Run) (c *cluster) {
	c = &cluster{
		run: run, members: run.memberList(), judge: corecheck.New(run.founders()),
		checksums: map[Name]wire.Checksum{}, cases: map[string]int{},
	}
	c.judge.Cases = map[string]int{}
	c.judge.OnStep = func(_ string, s *core.State, step *core.Step) { c.accept(s, step) }
	defer c.catch()
	for id := range run.Replicas {
		n := &node{cluster: c, id: id, kernel: 1}
		c.nodes = append(c.nodes, n)
		n.format()
		n.boot(true)
	}
	return c
}

func (c *cluster) stop() {
	for _, n := range c.nodes {
		n.discard()
	}
}

// accept notes a step that the judge has accepted.
func (c *cluster) accept(s *core.State, step *core.Step) {
	taken := numbering{s.Config}.taken(step)
	c.state, c.taken = s, append(c.taken, taken)
	c.reached = c.reached || taken.Choice == c.goal
	for name := range c.judge.Cases { //nolint:maporder // Counting needs no order.
		c.cases[name]++
	}
	if c.onStep != nil {
		c.onStep(step, c.judge.Cases)
	}
	clear(c.judge.Cases)
}

func (c *cluster) validate(e traces.Event) {
	if c.failure != "" {
		return
	}
	e.Group = fmt.Sprint(group)
	seals := c.run.Defect != defectNoSeal
	why := c.judge.CheckSetting(&e, corecheck.Setting{
		Seals: seals, AllSeal: seals, Abstention: true, Replicated: c.run.Replicated,
	})
	if why == "" {
		why = c.judge.Add(&e)
	}
	if why != "" {
		c.fail("Core refuses r%d %s: %s%s", e.Replica, e.Action, why, rulesOf(why))
	}
}

// rulesOf names the rules of the action of Core with which a rejection begins.
func rulesOf(rejection string) string {
	comments, _ := spec.ActionComments("Core") // The module is embedded.
	action, _, _ := strings.Cut(rejection, " ")
	if rules := comments[action].Rules; len(rules) > 0 {
		return fmt.Sprintf(" (%s)", strings.Join(rules, ", "))
	}
	return ""
}

func (c *cluster) fail(format string, args ...any) {
	if c.failure == "" {
		c.failure = fmt.Sprintf(format, args...)
	}
}

// catch turns a panic into a failure. A core panics if its state contradicts itself, and so does
// must if a disk or a boot fails.
func (c *cluster) catch() {
	if reason := recover(); reason != nil {
		c.fail("a host stops: %v", reason)
	}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

// over reports whether no further input may be given.
func (c *cluster) over() bool { return c.reached || c.failure != "" }

// primaryOf returns the primary of a view. The voters of its epoch take turns.
func (c *cluster) primaryOf(v core.View) *node {
	if c.members == nil {
		return c.nodes[int(v)%len(c.nodes)]
	}
	voters := core.Replicas(c.members.Voters(wire.View(v))).Members()
	return c.nodes[voters[int(members.Used(wire.View(v)))%len(voters)]]
}

// Now implements replica.Clock.
func (c *cluster) Now() uint64 { return c.now }

// filter selects packets.
type filter func(*packet) bool

func nothing(*packet) bool { return false }

func anything(*packet) bool { return true }

func commands(list ...wire.Command) filter {
	return func(p *packet) bool { return slices.Contains(list, p.Command()) }
}

func inView(v core.View, command wire.Command) filter {
	return func(p *packet) bool { return p.Command() == command && p.InView() == wire.View(v) }
}

func (c *cluster) deliver(p *packet) {
	if to := c.nodes[p.to]; to.awake() {
		m, err := wire.Decode(wire.Encode(p.Message))
		must(err)
		p.delivered = true
		to.host.Receive(m)
	}
}

// exchangeMax bounds the packets of one exchange, in case two hosts answer each other forever.
const exchangeMax = 500

// exchange delivers the wanted packets that have not arrived yet, from an index on. That includes
// the packets which are sent in answer. after, if it is not nil, gets the receiver of each.
func (c *cluster) exchange(from int, wanted filter, after func(*node)) {
	for i, end := from, len(c.network)+exchangeMax; i < min(len(c.network), end) && !c.over(); i++ {
		if p := c.network[i]; !p.delivered && wanted(p) {
			if c.deliver(p); after != nil {
				after(c.nodes[p.to])
			}
		}
	}
}

// defects returns the built-in mutants of the cores.
func (r *Run) defects() vsr.Defects {
	defects, _ := vsr.ParseDefect(r.Defect) // Any other name gives none.
	return defects
}

// founders counts the voters of the first epoch.
func (r *Run) founders() int {
	if len(r.Voters) == 0 {
		return r.Replicas
	}
	return r.Voters[0].Count()
}

// memberList returns a list that has every epoch of the run, or nil if all replicas always vote.
func (r *Run) memberList() *members.List {
	if len(r.Voters) == 0 {
		return nil
	}
	list := members.Founders("", make([]members.Address, r.Replicas))
	list.Epochs = nil
	for number, voters := range r.Voters {
		list.Epochs = append(list.Epochs, members.Epoch{
			Number: members.EpochNumber(number), Voters: members.Nodes(voters),
		})
	}
	return list
}
