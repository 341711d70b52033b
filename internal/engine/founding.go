package engine

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/storage/checkpoint"
	"github.com/viewstamp/viewstamp/internal/storage/statefile"
	"github.com/viewstamp/viewstamp/internal/util/combine"
)

// A state machine on disk may have data before the cluster's first command: its first state. The
// founders, the cluster's first members, agree on one first state before the primary accepts a
// command or a read. Each founder sends the others a checksum of its own state, called its identity
// (condition.go). A founder proposes its identity if a majority has the same one. If a majority has
// reported and does not agree, the founder with the largest snapshot proposes its identity, marked
// as disputed. But it makes no disputed proposal if the digests of the machines prove that a peer's
// state differs from its own. The first proposal in the log counts, and first_state.go says how
// each node acts on it.
//
// A disputed state may be on one disk only. Its proposal therefore carries the snapshot, if that
// fits into an op. Otherwise the other founders fetch a checkpoint. The primary accepts no command
// until a majority has the state, because after the loss of that one disk no node would have the
// state to which the command applies (spec/FirstState.tla).
//
// A node that was added later, or whose disk was replaced, brings no state of its own. It never
// gets op 1, and so must fetch a checkpoint. The other nodes therefore take their first checkpoint
// as soon as they have such a peer. Each node also takes a checkpoint after its first command.

const (
	// firstStateLevel is the feature level of operationFirstState, and of checkpoints that record the
	// identity of the first state.
	firstStateLevel = 5
	// foundingPatienceTicks is how long a founder waits for a founder with a larger snapshot to
	// propose.
	foundingPatienceTicks = 300
	// imageBytesMax bounds the compressed snapshot in a proposal, so that the op is no larger than a
	// command.
	imageBytesMax = CommandBytesMax - 1<<10
)

// errFoundersDiffer is the reason why founders with different digests accept no command.
var errFoundersDiffer = errors.New("the founders began with different states, so the cluster " +
	"waits for a majority that agrees; start the other founders, or start from one database with " +
	"Import and Restore")

// proposal is the body of an operationFirstState. It is stored as the fields of its state in
// little-endian order, one byte for the proposer, and the image.
type proposal struct {
	// state identifies the proposer's first state.
	state statefile.FirstState
	// proposer is the node that has that state.
	proposer wire.ReplicaID
	// image is a snapshot of a disputed state, compressed with DEFLATE. It may be empty.
	image []byte
}

func (p proposal) encode() []byte {
	body, _ := binary.Append(nil, binary.LittleEndian, p.state) // Its size is fixed.
	return append(append(body, byte(p.proposer)), p.image...)
}

// decodeProposal returns a proposal without a known state if the body is too short.
func decodeProposal(body []byte) (p proposal) {
	size, err := binary.Decode(body, binary.LittleEndian, &p.state)
	if err != nil || size == len(body) {
		return proposal{}
	}
	p.proposer, p.image = wire.ReplicaID(body[size]), body[size+1:]
	return p
}

// founding is this node's state while the founders agree on the first state. Only the event loop
// uses it, except for differs.
type founding struct {
	// joins is set if the node was added later, or has booted on a replaced disk.
	joins bool
	// busy is set while the identity is being computed or proposed.
	busy bool
	// own is the identity of this node's state, or zero.
	own statefile.FirstState
	// image is the compressed snapshot of that state, for a proposal, or nil.
	image []byte
	// snapshotBytes is the size of the snapshot from which own was computed, or 0.
	snapshotBytes int64
	// disagreedTicks counts the ticks in which a majority has reported, but has not agreed.
	disagreedTicks int
	// differs is set while a peer's digest differs from this node's, and no digest has a majority.
	differs atomic.Bool
}

// bootOrigin initializes the applier's origin before the first load: whether the machine's state
// may be replaced, and whether the founders have yet to agree.
func (s *state) bootOrigin(from *checkpoint.Snapshot) error {
	e, a, list := s.engine, s.applier, s.engine.node.Members()
	self := list.Member(e.config.Replica)
	e.founding.joins = e.node.Rejoining() || self != nil && addedLater(*self)
	manifest, _ := statefile.Decode(from.State) // The load reports an error.
	// The checkpoint of a restored backup has a state file, and records no first state.
	restored := from.Prepare.Op > 0 && !manifest.Omitted && manifest.First.Basis == statefile.BasisNone
	a.origin.expendable = e.founding.joins || restored
	a.origin.version = wire.ChecksumOf([]byte(e.config.Version))
	switch {
	case !a.origin.unchecked || from.Prepare.Op > 0:
	case a.index > 0:
		return errForeignIndex(a.index)
	case len(list.Members) > 1: // The only founder needs no agreement.
		a.origin.cluster.Basis = statefile.BasisUndecided
	}
	return nil
}

// recordedFirstState returns the identity of the first state that a checkpoint should record. Only
// the worker goroutine, which calls the machine, may call it.
func (s *state) recordedFirstState() statefile.FirstState {
	if first := s.applier.origin.cluster; first.Known() || s.engine.node.Holds(firstStateLevel) {
		return first
	}
	return statefile.FirstState{}
}

// nextProposal returns the index in ops of the first op that may decide the first state, and that
// op's proposal. The index is -1 if there is none. Only the worker may call it.
func (s *state) nextProposal(ops []*wire.Prepare) (place int, body []byte) {
	if s.applier.index > 0 || s.applier.origin.cluster.Known() {
		return -1, nil
	}
	for place, p := range ops {
		// The error can be ignored, because the client table reports a malformed op.
		_ = wire.EachRequest(p, func(r *wire.Prepare) {
			if body == nil && r.Header.Operation == operationFirstState {
				body = r.Body
			}
		})
		if body != nil {
			return place, body
		}
	}
	return -1, nil
}

// declines reports whether the machine must fetch a peer's state instead of executing a proposal.
// That is so if its own state differs, and the proposal carries no snapshot. The proposer itself
// never declines, unless its state may be replaced (origin.expendable). After a restart, the
// proposer's snapshot may have other bytes than those it proposed, and yet the proposer may be the
// only node with the state.
func (s *state) declines(p proposal) (bool, error) {
	a, o := s.applier, &s.applier.origin
	proposed := p.proposer == s.engine.config.Replica && !o.expendable
	if !a.machine.Durable() || !o.unchecked || !p.state.Known() || proposed || len(p.image) > 0 {
		return false, nil
	}
	err := a.identify(a.alive)
	return o.own.Sum != p.state.Sum, err
}

// awaitsFirstState reports whether the node must serve no command and no read yet. That is so while
// the first state is undecided, or is disputed and no majority has it.
func (e *Engine) awaitsFirstState() bool {
	if e.state.undecided.Load() {
		return e.node.Holds(firstStateLevel)
	}
	if !e.state.disputed.Load() {
		return false
	}
	voters, holders := e.votersOnDisk(), 0
	for node := range voters.All {
		if peer, _ := e.conditionOf(node); peer.HasFirstState {
			holders++
		}
	}
	return 2*holders <= voters.Count()
}

// tickFounding takes the next step towards agreement on the first state: it computes this node's
// identity, or proposes it.
func (e *Engine) tickFounding() {
	switch f := &e.founding; {
	case !e.state.undecided.Load() || !e.node.Holds(firstStateLevel):
		f.image = nil
	case e.state.declined.Load(): // The log has a proposal already.
	case f.busy || f.joins && e.group.Unready() != "":
	case !f.own.Known():
		f.busy = true
		e.state.enqueue(e.identifyFirstState)
	default:
		if first, proposes := e.chooseFirstState(); proposes {
			f.busy = true
			own := proposal{state: first, proposer: e.config.Replica}
			if first.Basis == statefile.BasisDisputed {
				own.image = f.image
			}
			body := own.encode()
			e.config.Go(func() { e.proposeFirstState(body) })
		}
	}
}

// identifyFirstState computes the identity of the machine's state. It runs on the worker goroutine.
// A shutdown aborts the snapshot that it takes.
func (e *Engine) identifyFirstState() {
	s, f := &e.state, &e.founding
	identify := func() error {
		if err := s.applier.identify(e.running); e.running.Err() == nil {
			return err
		}
		return nil
	}
	if s.undecided.Load() && s.alone(identify) && e.running.Err() == nil {
		o := s.applier.origin
		s.finish(func() {
			f.own, f.image, f.snapshotBytes = o.own, o.image, o.snapshotBytes
			f.busy = false
		})
	}
}

// votersOnDisk returns the voters, except those whose machines are known to be in memory.
func (e *Engine) votersOnDisk() (voters members.Nodes) {
	for node := range e.node.Members().Target().Voters.All {
		peer, _ := e.conditionOf(node)
		voters.AddIf(!peer.InMemory, node)
	}
	return voters
}

// chooseFirstState returns the identity that this node should propose, if any. It also updates
// founding.differs and founding.disagreedTicks.
func (e *Engine) chooseFirstState() (first statefile.FirstState, proposes bool) {
	f, voters := &e.founding, e.votersOnDisk()
	majority := voters.Count()/2 + 1
	votes := map[wire.Checksum]int{}
	reported, agreed, contradicted, largest := 0, false, false, true
	for node := range voters.All {
		peer, _ := e.conditionOf(node)
		if !peer.First.Known() {
			continue
		}
		reported++
		votes[peer.First.Sum]++
		agreed = agreed || votes[peer.First.Sum] >= majority
		contradicted = contradicted || f.own.Contradicts(peer.First)
		largest = largest && f.snapshotBytes >= peer.FirstBytes
	}
	first = f.own
	if differs := contradicted && !agreed; f.differs.Swap(differs) != differs && differs {
		e.log.Error(errFoundersDiffer.Error())
	}
	if agreed || reported < majority {
		return first, votes[first.Sum] >= majority
	}
	if e.group.Unready() != "" { // No proposal can commit yet, so this time does not count.
		return first, false
	}
	f.disagreedTicks++
	first.Basis = statefile.BasisDisputed
	return first, !contradicted && (largest || f.disagreedTicks > foundingPatienceTicks)
}

// withFoundingCause adds errFoundersDiffer to the error of a call that has timed out, if the
// founders' states differ. Any goroutine may call it.
func (e *Engine) withFoundingCause(err error) error {
	timedOut := errors.Is(err, context.DeadlineExceeded)
	if timedOut && e.founding.differs.Load() && e.state.undecided.Load() {
		return fmt.Errorf("%w: %w", err, errFoundersDiffer)
	}
	return err
}

// proposeFirstState submits a proposal. It returns when the log has this proposal or another, or
// when the node stops.
func (e *Engine) proposeFirstState(body []byte) {
	c := e.begin(context.Background())
	defer c.end()
	for ; c.Err() == nil && e.state.undecided.Load(); e.pause(c) {
		if s, _, err := e.request(c, operationFirstState, body, new(combine.Flight)); err == nil {
			e.sessions.put(s)
			return
		}
	}
}

// addedLater reports whether a member was added after its cluster was formatted.
func addedLater(m members.Member) bool { return m.Since > 0 }

// carriesFirstOp reports whether a message has the body of op 1.
func carriesFirstOp(m wire.Message) bool {
	switch m := m.(type) { //nolint:gochecksumtype // No other message has the body of an op.
	case *wire.Prepare:
		return m.Header.Op == 1
	case *wire.RepairPrepare:
		return m.Prepare.Header.Op == 1
	}
	return false
}

// ignoresFirstOp reports whether this node must not build its state from op 1. A node that joins
// with a machine on disk must start from a checkpoint. The exception is a cluster that has neither
// executed its founding op (Founded) nor committed an op. In such a cluster no peer can have a
// checkpoint yet, so the node accepts op 1.
func (e *Engine) ignoresFirstOp() bool {
	return e.founding.joins && e.state.durable.Load() && e.state.lastApplied() == 0 &&
		(e.node.Members().Founded() || e.group.Host().Standing().CommitMax > 0)
}

// needsFirstCheckpoint reports whether this node can get the first state only from a peer.
func (e *Engine) needsFirstCheckpoint() bool {
	return e.ignoresFirstOp() || e.state.declined.Load()
}

// withholds reports whether a message must not be sent, because it would give op 1 to a member that
// was added later. Such a member must start from a checkpoint. It should ignore op 1 by itself, but
// it may run an earlier release, which would accept op 1.
func (e *Engine) withholds(to wire.ReplicaID, m wire.Message) bool {
	if relay, is := m.(*wire.Relay); is {
		return e.withholds(relay.To, relay.Message)
	}
	if !carriesFirstOp(m) || !e.state.durable.Load() {
		return false
	}
	member := e.node.Members().Member(to)
	return member != nil && addedLater(*member)
}

// coverFirstState runs at each tick, and begins a checkpoint if a peer needs one to get the first
// state. It also begins a checkpoint after the first command, so that a checkpoint has an index
// above 0. A boot that then finds a machine with index 0 knows that the machine's files were lost.
func (e *Engine) coverFirstState() {
	if !e.state.durable.Load() || e.state.coversCommand.Load() {
		return
	}
	host, list := e.group.Host(), e.node.Members()
	wanted := host.Checkpoint().Op == 0 && slices.ContainsFunc(list.Members, addedLater)
	for node := range list.Nodes().All {
		wanted = wanted || e.conditions.last[node].NeedsCheckpoint
	}
	if wanted || e.counters.applied.Load() > 0 {
		host.Cover()
	}
}
