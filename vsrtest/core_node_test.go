package vsrtest_test

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/coreconfig"
	"github.com/viewstamp/viewstamp/vsrtest"
)

const (
	// period is the interval of the core's timers that repeat messages. One tick of the tester is
	// ticksPerTick of the core, which outlasts their usual backoff.
	period, ticksPerTick = 8, 6 * 8
	// never is the interval of its timeouts, which only the tester fires.
	never = 1 << 24
)

// coreNode is impl/vsr behind the node protocol, with the server's options. It finishes each write
// within the input.
type coreNode struct {
	flaws
	config vsr.Config
	core   *vsr.Replica
	disk   coreDisk
	// interval is the number of ops between two checkpoints.
	interval wire.Op
	// entries names the request of each header that the replica has seen.
	entries map[wire.PrepareID]string
	applied []string
	// impatient is the state in which a timeout came, while the replica is not normal and still there.
	impatient *standing
	out       vsrtest.Output
}

type standing struct {
	status vsr.Status
	view   wire.View
}

// flaws are the ways in which a test lets a node differ from the server.
type flaws struct {
	defects                      vsr.Defects
	withoutPreVote, withoutSeals bool
	// cutsToRecord makes a boot drop the prepares after the newest state record, as in iggy#4632.
	// keepsLogView makes it keep its log view although it has lost that view's headers, and
	// guessesLogView makes it take the view of its last prepare. These are flaws of a host's storage,
	// which the core has no switch for.
	cutsToRecord, keepsLogView, guessesLogView bool
}

func cores(f flaws) func() vsrtest.Node {
	return func() vsrtest.Node { return &coreNode{flaws: f} }
}

func (n *coreNode) Handle(in vsrtest.Input) (vsrtest.Output, error) {
	n.out = vsrtest.Output{}
	var err error
	switch in.Type {
	case vsrtest.Init:
		err = n.format(in)
	case vsrtest.Restart:
		err = n.restart(in.Damage, wire.Op(in.Op))
	case vsrtest.Request:
		n.request(in.Client, in.Number)
	case vsrtest.Deliver:
		err = n.deliver(in.Message)
	case vsrtest.Tick:
		n.tick(ticksPerTick)
	case vsrtest.Timeout:
		n.timeOut()
	}
	if err != nil {
		return vsrtest.Output{}, err
	}
	if n.standing().status == vsr.StatusViewChange {
		n.tick(1) // The core votes, merges and starts a view only at a tick.
	}
	n.out.State = n.state()
	return n.out, nil
}

func (n *coreNode) format(in vsrtest.Input) error {
	n.config = coreconfig.Server(vsr.Config{
		Replica: wire.ReplicaID(in.Replica), ReplicaCount: in.Replicas, Seed: in.Seed,
		Policy: vsr.PolicyPersisted, Suffix: []int{0, 2, 1}[in.Seed%3], Defects: n.defects,
		Timers: vsr.Timers{
			PrepareTicks: period, CommitTicks: period, ViewChangeTicks: period, ProbeTicks: period,
			RepairTicks: period, HeartbeatTicks: never, ViewChangeStatusTicks: never,
			ProbeAttempts: never,
		},
	})
	n.config.DeferSeals = n.withoutSeals
	n.interval = []wire.Op{2, 5, 16, 64, 7}[in.Seed%5] + wire.Op(in.Replica)
	n.disk, n.entries = newCoreDisk(), map[wire.PrepareID]string{}
	n.out.Damage = []string{"body", "tail", "disk"}
	return n.boot(vsr.Recovered{Formatted: true})
}

func (n *coreNode) restart(damage string, op wire.Op) error {
	d := &n.disk
	logView := d.record.LogView
	if n.cutsToRecord {
		d.record.Headers = d.record.Headers[:d.recorded]
	}
	d.damage(damage, op)
	if n.keepsLogView && damage == "tail" {
		d.record.LogView = logView
	}
	if headers := d.record.Headers; n.guessesLogView && len(headers) > 0 {
		d.record.LogView = headers[len(headers)-1].View
	}
	return n.boot(d.recovered())
}

func (n *coreNode) boot(found vsr.Recovered) (err error) {
	n.config.Incarnation.Lo++
	n.applied, n.impatient = slices.Clone(n.disk.snapshot.Applied), nil
	if n.core, err = vsr.New(n.config, found); err != nil {
		return err
	}
	if !n.withoutPreVote {
		n.step(vsr.EnablePreVote{})
	}
	return nil
}

func (n *coreNode) standing() standing {
	s := n.core.Standing()
	return standing{s.Status, s.View}
}

func (n *coreNode) leads() bool {
	s := n.standing()
	return s.status == vsr.StatusNormal && int(s.view)%n.config.ReplicaCount == int(n.config.Replica)
}

// timeOut lets the time pass after which a backup gives up on its primary, and a primary without
// progress stops its heartbeats. The core can skip time only in status normal.
func (n *coreNode) timeOut() {
	if s := n.standing(); s.status == vsr.StatusNormal {
		n.tick(1)
		n.core.Skip(4 * never)
	} else {
		n.impatient = &s
	}
	n.tick(1)
}

func (n *coreNode) tick(ticks int) {
	for range ticks {
		if n.impatient != nil && *n.impatient == n.standing() {
			n.step(vsr.SuspectPrimary{})
		}
		n.step(vsr.Tick{})
	}
}

func (n *coreNode) request(client string, number int) {
	const operation = 240
	if slices.Contains(n.applied, vsrtest.Entry(client, number)) {
		if n.leads() {
			n.out.Replies = append(n.out.Replies, vsrtest.Reply{Client: client, Number: number})
		}
		return
	}
	n.step(vsr.Receive{Message: &wire.Request{
		Client: wire.ClientID{Lo: uint64(client[0])}, Session: 1, Number: wire.RequestNumber(number),
		Operation: operation,
	}})
}

func clientOf(id wire.ClientID) string { return string(rune(id.Lo)) }

func (n *coreNode) deliver(text json.RawMessage) error {
	var frame []byte
	if err := json.Unmarshal(text, &frame); err != nil {
		return err
	}
	m, err := wire.Decode(frame)
	if err != nil {
		return err
	}
	switch m := m.(type) { //nolint:gochecksumtype // The others have no headers.
	case *wire.StartView:
		n.learn(m.Headers...)
	case *wire.DoViewChange:
		n.learn(slices.Concat(m.Headers, m.Detached)...)
	case *wire.RepairPrepare:
		n.learn(m.Prepare.Header)
	}
	n.step(vsr.Receive{Message: m})
	return nil
}

func (n *coreNode) learn(headers ...wire.PrepareHeader) {
	for _, h := range headers {
		n.entries[h.ID()] = vsrtest.Entry(clientOf(h.Client), int(h.Request))
	}
}

// step gives the core an input, and then the completions of all the work that follows from it.
func (n *coreNode) step(in vsr.Input) {
	for queue := []vsr.Input{in}; len(queue) > 0; queue = queue[1:] {
		out := n.core.Step(queue[0])
		for _, m := range out.Messages {
			n.send(m)
		}
		for _, r := range out.Replies {
			if r.Status == 0 {
				n.out.Replies = append(n.out.Replies,
					vsrtest.Reply{Client: clientOf(r.Client), Number: int(r.Number)})
			}
		}
		for _, store := range out.StorePrepares {
			n.learn(store.Prepare.Header)
		}
		queue = append(queue, n.disk.carryOut(&out)...)
		if out.InstallCheckpoint != nil {
			n.applied = slices.Clone(n.disk.snapshot.Applied)
		}
		for _, id := range out.Executes {
			queue = append(queue, n.execute(id)...)
		}
	}
}

func (n *coreNode) execute(id wire.PrepareID) []vsr.Input {
	if !slices.Contains(n.applied, n.entries[id]) {
		n.applied = append(n.applied, n.entries[id])
	}
	if id.Op%n.interval != 0 {
		return []vsr.Input{vsr.Executed{ID: id}}
	}
	n.disk.snapshot = snapshot{id, n.disk.bodies[id].Header.Timestamp, slices.Clone(n.applied)}
	return []vsr.Input{vsr.Executed{ID: id}, vsr.Checkpointed{ID: id}}
}

// send leaves out the copies that the many ticks of one input produce.
func (n *coreNode) send(e vsr.Envelope) {
	text, _ := json.Marshal(wire.Encode(e.Message)) // Bytes always encode.
	if !slices.ContainsFunc(n.out.Send, func(m vsrtest.Message) bool {
		return m.To == int(e.To) && slices.Equal(m.Message, text)
	}) {
		n.out.Send = append(n.out.Send,
			vsrtest.Message{To: int(e.To), Kind: kindOf(e.Message), Message: text})
	}
}

// kindOf returns the name in the paper, as docs/vsr/handlers.md gives it.
func kindOf(m wire.Message) string {
	switch m := m.(type) { //nolint:gochecksumtype // The others keep their names.
	case *wire.StartView:
		if !m.Incarnation.IsZero() {
			return "RecoveryResponse"
		}
	case *wire.RequestStartView:
		if !m.Incarnation.IsZero() {
			return "Recovery"
		}
		return "GetState"
	case *wire.RequestPrepares:
		return "GetState"
	case *wire.RepairPrepare:
		return "NewState"
	}
	return fmt.Sprintf("%T", m)[len("*wire."):]
}

func (n *coreNode) state() vsrtest.State {
	s, f := n.core.State(), n.core.Footing()
	state := vsrtest.State{
		Status: s.Status.String(), View: int(s.View), Commit: int(s.CommitMax),
		Executed: new(int(s.CommitMin)), LogStart: int(f.Log[0].Op) + 1, Applied: &n.applied,
		Untrusted: s.Untrusted,
	}
	for _, id := range f.Log[1:] {
		state.Log = append(state.Log, n.entries[id])
		if !slices.Contains(f.Stored, id) {
			state.Hollow = append(state.Hollow, int(id.Op))
		}
	}
	return state
}
