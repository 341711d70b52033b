package broker

import (
	"cmp"
	"context"
	"encoding/binary"
	"slices"
	"sync"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
)

// The protocol gives all replicas the same ops, but a bug or faulty hardware can still give one of
// them another state. Nothing else would show that until the replica became primary. So the nodes
// compare digests of each group's state, and a replica halts if it is outvoted (R33). It is
// outvoted if so many voters differ from it that no majority can share its state.
//
// Each node takes its checkpoints at different ops, so checkpoints cannot be compared. Instead a
// busy replica computes a digest at fixed ops. An idle replica computes one at its last op, at
// which its peers have stopped too. For example, a group that stops at op 5,000 is compared at ops
// 4,096 and 5,000.

const (
	// codeDigests is a request to a peer's metadata group whose body is a list of [digest]. It gets no
	// reply.
	codeDigests protocol.Code = 0x4000_0131
	// digestOps is the number of ops between two digests of a busy group. A digest reads the whole
	// client table, which takes about as long as executing 20 ops if the table is full. Digests
	// therefore add at most half a percent to the execution time.
	digestOps = 4096
	// digestPause is the time between two rounds, in each of which a node sends its new digests and
	// compares those of its peers. A group counts as idle if it has executed no op since the previous
	// round.
	digestPause = time.Second
	// digestsKept is how many of its own digests a replica keeps. The digest of a peer that lags
	// further behind cannot be compared.
	digestsKept = 4
	// digestRepeatRounds is the number of rounds after which an unchanged digest is sent again, in
	// case it was lost. An idle group thus costs one digest a minute.
	digestRepeatRounds = 60
)

// digest identifies the state of a group after a prepare. The prepare's checksum is part of the
// comparison, because under the replicated durability policy a power loss can erase a prepare, and
// another prepare then gets the same op.
type digest struct {
	// Group is the group whose state this is.
	Group wire.GroupID
	// After is the last prepare that was executed.
	After wire.PrepareID
	// State is the checksum of the state machine and the client table.
	State wire.Checksum
}

// digests is one replica's state for comparing digests with its peers.
type digests struct {
	// executed is the last prepare that this replica has executed. It belongs to the group's event
	// loop.
	executed wire.PrepareID
	// steppedDown is set once an outvoted primary has left its view. It belongs to the event loop too.
	steppedDown bool

	// mu guards own.
	mu sync.Mutex
	// own has this replica's last digests, the newest first.
	own [digestsKept]digest

	// lastOp is the executed op at the previous round. This field and those below belong to
	// [Broker.compareDigests].
	lastOp wire.Op
	// sent is the last digest that was sent to the peers. If the field is cleared, the next round
	// sends the newest digest again.
	sent digest
	// peers has the newest digest of each peer that has not been compared yet.
	peers [members.NodesMax]digest
	// differing has the peers whose state differed from this replica's at the last comparison.
	differing members.Nodes
	// outvoted is set once too many voters have differed, and stays set.
	outvoted bool
}

// digestInbox holds the digests that the peers have sent since the last round.
type digestInbox struct {
	// mu guards byPeer.
	mu sync.Mutex
	// byPeer has each peer's digests, in the order of arrival.
	byPeer [members.NodesMax][]digest
}

// add stores the digests of one message. It ignores a malformed message.
func (in *digestInbox) add(from wire.ReplicaID, body []byte) {
	list := make([]digest, len(body)/binary.Size(digest{}))
	_, err := binary.Decode(body, binary.LittleEndian, list)
	if err != nil || from >= members.NodesMax {
		return
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	in.byPeer[from] = append(in.byPeer[from], list...)
}

func (in *digestInbox) take() (byPeer [members.NodesMax][]digest) {
	in.mu.Lock()
	defer in.mu.Unlock()
	byPeer, in.byPeer = in.byPeer, byPeer
	return byPeer
}

// noteExecuted records an executed op, and takes a digest every digestOps ops. It runs in the event
// loop.
func (g *Group) noteExecuted(id wire.PrepareID) {
	g.digests.executed = id
	if id.Op%digestOps == 0 {
		g.takeDigest()
	}
}

// takeDigest records the digest of the present state. Call it in the event loop.
func (g *Group) takeDigest() {
	d, host := &g.digests, g.Host()
	if host == nil || host.Sessions().Op() != d.executed.Op || host.Halted() {
		return
	}
	taken := digest{g.id, d.executed, digestOf(host.Sessions())}
	d.mu.Lock()
	defer d.mu.Unlock()
	copy(d.own[1:], d.own[:])
	d.own[0] = taken
}

// digestOf returns a checksum of the state machine and the client table. It leaves out the table's
// capacity, which may differ harmlessly between replicas until the group executes its first
// Register op at feature level 3.
func digestOf(s *statemachine.Sessions) wire.Checksum {
	machine := s.Machine().Checksum()
	var b []byte
	add := func(words ...uint64) {
		for _, word := range words {
			b = binary.LittleEndian.AppendUint64(b, word)
		}
	}
	add(machine.Lo, machine.Hi)
	for _, row := range s.Table().Rows() {
		add(row.Client.Lo, row.Client.Hi, uint64(row.Owner), uint64(row.Session), uint64(row.Watermark))
	}
	return wire.ChecksumOf(b)
}

func (d *digests) ownDigests() [digestsKept]digest {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.own
}

// compareDigests is the task that sends and compares digests, until the context ends.
func (b *Broker) compareDigests(ctx context.Context) error {
	// Wait for the founding op, which gives the cluster its identity. Until it has been executed, a
	// peer may run an earlier build that does not know codeDigests.
	for !b.Members().Founded() && ctx.Err() == nil {
		b.env.Clock.Wait(ctx, nil, digestPause)
	}
	b.warnOfSettings()
	for round := uint64(0); ctx.Err() == nil; round++ {
		b.env.Clock.Wait(ctx, nil, digestPause)
		if list := b.Members(); len(list.Members) > 1 {
			b.digestRound(ctx, list, round)
		}
	}
	return nil
}

// digestRound sends this node's new digests, and then compares those of the peers. It sends first,
// so that the peers learn of a difference even if this replica halts.
func (b *Broker) digestRound(ctx context.Context, list *members.List, round uint64) {
	var hosted []*Group
	for g := range b.runtime.All {
		hosted = append(hosted, groupOf(g))
	}
	slices.SortFunc(hosted, func(a, b *Group) int { return cmp.Compare(a.id, b.id) })
	var unsent []digest
	for _, g := range hosted {
		d, op := &g.digests, g.executed.get()
		if op == d.lastOp && op != d.ownDigests()[0].After.Op {
			_ = g.shard.Do(ctx, g.takeDigest) // The only error is the end of the context.
		}
		d.lastOp = op
		// Adding the id spreads the groups' repetitions over the rounds.
		newest, repeats := d.ownDigests()[0], (round+uint64(g.id))%digestRepeatRounds == 0
		// An outvoted replica sends no digests. If the other voters were removed later, its wrong digest
		// could make a correct peer halt.
		if newest.After.Op > 0 && !d.outvoted && (newest != d.sent || repeats) {
			unsent, d.sent = append(unsent, newest), newest
		}
	}
	b.sendDigests(ctx, list, unsent)
	for peer, received := range b.digestInbox.take() {
		for _, theirs := range received {
			if g := b.Group(theirs.Group); g != nil {
				g.digests.peers[peer] = theirs
			}
		}
	}
	for _, g := range hosted {
		g.compareWithPeers(ctx, list)
	}
}

// sendDigests sends the digests to all peers in one request. No client is involved, but a request
// with a zero client is invalid, so it names client 1.
func (b *Broker) sendDigests(ctx context.Context, list *members.List, all []digest) {
	if len(all) == 0 {
		return
	}
	body, _ := binary.Append(nil, binary.LittleEndian, all) // Its elements have a fixed size.
	m := &wire.Request{
		Cluster: b.cluster, Client: wire.ClientID{Lo: 1}, Operation: wire.OperationNonReplicated,
		Code: uint32(codeDigests), Body: body,
	}
	_ = b.meta.do(ctx, func() { // The only error is the end of the context.
		for peer := range (list.Nodes() &^ members.Only(b.config.Replica)).All {
			b.meta.group.runtime.Send(metadata.MetadataGroup, peer, m)
		}
	})
}

// compareWithPeers compares the peers' digests with this replica's. It halts the replica if so many
// voters differ that no majority can share its state. A learner cannot outvote a voter.
//
// For example, of three voters a replica halts when both others differ from it. Of two voters, both
// halt, because neither has a majority.
func (g *Group) compareWithPeers(ctx context.Context, list *members.List) {
	d, self, own := &g.digests, g.broker.config.Replica, g.digests.ownDigests()
	before, found := d.differing, false
	for peer := range list.Nodes().All {
		theirs := d.peers[peer]
		i := slices.IndexFunc(own[:], func(mine digest) bool { return mine.After == theirs.After })
		if theirs.After.Op == 0 || i < 0 {
			continue
		}
		d.peers[peer] = digest{}
		d.differing &^= members.Only(peer)
		if own[i].State != theirs.State {
			d.differing |= members.Only(peer)
			d.sent, found = digest{}, true // Send again: a restarted peer has forgotten our digest.
		}
	}
	d.differing &= list.Nodes()
	if d.differing&^before != 0 {
		g.broker.config.Log.Error("the state of this replica and of a peer differ after the same ops",
			"group", g.id, "peers", d.differing.String())
	}
	judges := list.Target().Voters | members.Only(self)
	if agreeing := judges &^ d.differing; found && 2*agreeing.Count() <= judges.Count() {
		d.outvoted = true
	}
	if d.outvoted {
		_ = g.shard.Do(ctx, g.withdraw) // The only error is the end of the context.
	}
}

// withdraw takes an outvoted replica out of its group. A primary first steps down, and halts in the
// next round. If it halted at once, the backups of an idle group, which get no ticks, would not
// notice until a request arrived.
func (g *Group) withdraw() {
	switch host := g.Host(); {
	case host == nil, host.Halted():
	case host.Standing().Leads && !g.digests.steppedDown:
		g.digests.steppedDown = true
		host.LeaveView()
	default:
		host.HaltAsDiffering()
		g.runtime.Wake() // Its ticks tell the peers that it has halted.
	}
}
