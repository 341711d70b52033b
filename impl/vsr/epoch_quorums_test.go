package vsr

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// During a change of members, a replica hears from old voters, new voters and learners. Each quorum
// must count only the voters of the view's epoch, and take its size from them (R30). This file lets
// every subset of the nodes answer each question that needs a quorum, in both epochs.

// The sizes of the quorums, by the number of voters.
var (
	replicationSizes = [...]int{1: 1, 2, 2, 2, 3, 3, 3}
	viewChangeSizes  = [...]int{1: 1, 2, 2, 3, 3, 4, 5}
	nackSizes        = [...]int{1: 1, 1, 2, 3, 3, 4, 5}
)

// ballot is one replica during a change of members, and the nodes that answer it.
type ballot struct {
	*Replica
	t    *testing.T
	list *members.List
	// asked is the view of the question, and other a view of the other epoch.
	asked, other wire.View
	// responders answer in the view asked. The remaining nodes answer in the other one.
	responders members.Nodes
	// sent has all messages of the replica.
	sent []Envelope
	// hasRead is set once the replica has answered a read.
	hasRead bool
}

// step passes an input to the replica, and completes all writes and executions that follow.
func (b *ballot) step(first Input) {
	for inputs := []Input{first}; len(inputs) > 0; inputs = inputs[1:] {
		out := b.Step(inputs[0])
		b.sent, b.hasRead = append(b.sent, out.Messages...), b.hasRead || len(out.ReadsReady) > 0
		for _, store := range out.StorePrepares {
			inputs = append(inputs, PrepareStored{ID: store.Prepare.Header.ID()})
		}
		if out.StoreState != nil {
			inputs = append(inputs, StateStored{LogView: out.StoreState.LogView})
		}
		if out.StoreSuperblock != nil {
			inputs = append(inputs, SuperblockStored{*out.StoreSuperblock})
		}
		for _, id := range out.Executes {
			inputs = append(inputs, Executed{ID: id})
		}
	}
}

// answer is the message of a node that is in a view.
type answer func(from wire.ReplicaID, view wire.View) wire.Message

// hear delivers each answer twice, and then lets the replica take its next steps.
func (b *ballot) hear(nodes members.Nodes, view wire.View, message answer) {
	for from := range (nodes &^ members.Only(b.config.Replica)).All {
		b.step(received(message(from, view)))
		b.step(received(message(from, view)))
	}
	for range 3 { // It votes, merges and starts the view in a tick each.
		b.step(Tick{})
	}
}

func (b *ballot) hearResponders(message answer) {
	b.hear(b.list.Nodes()&^b.responders, b.other, message)
	b.hear(b.responders, b.asked, message)
}

func (b *ballot) electorate() members.Nodes { return b.list.Voters(b.asked) }

// voter returns the primary of the view asked for 0, and the following voters for higher numbers.
func (b *ballot) voter(place uint64) wire.ReplicaID {
	return b.electorate().At(members.Used(b.asked) + place)
}

// support returns how many voters are responders or among some further nodes.
func (b *ballot) support(further ...wire.ReplicaID) int {
	nodes := b.responders
	for _, node := range further {
		nodes |= members.Only(node)
	}
	return (nodes & b.electorate()).Count()
}

// suffices reports whether the replica and the responders are a quorum.
func (b *ballot) suffices(sizes [8]int) bool {
	return b.support(b.config.Replica) >= sizes[b.electorate().Count()]
}

func (b *ballot) boot(self wire.ReplicaID, from Recovered) {
	var err error
	b.Replica, err = New(Config{
		Replica: self, Members: b.list, Timers: DefaultTimers(), Incarnation: bootOf(self),
		DeferSeals: true,
	}, from)
	require.NoError(b.t, err)
}

func bootOf(node wire.ReplicaID) wire.Incarnation { return wire.Incarnation{Lo: uint64(node) + 1} }

// elect makes the replica the primary-elect of the view asked. It enters epoch 1 from epoch 0.
func (b *ballot) elect() {
	self := b.voter(0)
	if members.EpochOf(b.asked) == 0 {
		b.boot(self, formatted)
		b.step(LeaveView{})
		b.step(LeaveView{})
	} else {
		change := &wire.Prepare{Header: wire.PrepareHeader{
			Op: 1, Operation: members.OperationChange, Request: wire.RequestNumber(b.asked),
		}}
		change.Seal()
		opening := []wire.PrepareHeader{change.Header}
		b.boot(self, Recovered{Headers: opening, Stored: []wire.PrepareID{change.Header.ID()}})
		b.step(received(&wire.StartView{
			View: members.EpochOf(b.asked).First(), Replica: b.list.Nodes().After(self),
			Headers: opening, Commit: 1,
		}))
	}
	require.Equal(b.t, b.asked, b.view)
}

func announcement(from wire.ReplicaID, view wire.View) wire.Message {
	return &wire.StartViewChange{View: view, Replica: from}
}

// voteOf returns a vote with the replica's own log.
func (b *ballot) voteOf(from wire.ReplicaID, view wire.View) *wire.DoViewChange {
	vote := b.newVote()
	vote.Replica, vote.View = from, view
	return vote
}

func (b *ballot) trustedVote(from wire.ReplicaID, view wire.View) wire.Message {
	return b.voteOf(from, view)
}

// lead makes the replica the primary of the view asked.
func (b *ballot) lead() {
	b.elect()
	b.hear(b.electorate(), b.asked, b.trustedVote)
	require.True(b.t, b.isPrimary())
}

// Each of the following methods asks one question. It returns whether the responders should be a
// quorum, and whether the replica has taken them for one.

// commits asks for the last op of epoch 0, which is the change, or for the first op of epoch 1.
func (b *ballot) commits() (want, got bool) {
	b.lead()
	if b.log.head() == 0 {
		b.step(received(&wire.Request{
			Operation: members.OperationChange, Number: wire.RequestNumber(b.other),
		}))
	}
	id := b.log.at(b.log.head()).ID()
	b.hearResponders(func(from wire.ReplicaID, view wire.View) wire.Message {
		return &wire.PrepareOK{View: view, Replica: from, Op: id.Op, PrepareChecksum: id.Checksum}
	})
	return b.suffices(replicationSizes), b.commitMax >= id.Op
}

func (b *ballot) confirmation(from wire.ReplicaID, view wire.View) wire.Message {
	return &wire.ConfirmViewOK{View: view, Replica: from, Incarnation: b.config.Incarnation, Round: 1}
}

func (b *ballot) confirmsRead() (want, got bool) {
	b.lead()
	if head := b.log.head(); head > 0 { // The change is executed only with the op after it.
		b.hear(b.electorate(), b.asked, func(from wire.ReplicaID, view wire.View) wire.Message {
			sum := b.log.at(head).Checksum
			return &wire.PrepareOK{View: view, Replica: from, Op: head, PrepareChecksum: sum}
		})
	}
	b.step(ReadRequest{ID: 1, Level: ReadLinearizable})
	b.hearResponders(b.confirmation)
	return b.suffices(replicationSizes), b.hasRead
}

func (b *ballot) leavesView() (want, got bool) {
	b.lead()
	b.step(EnablePreVote{})
	b.step(SuspectPrimary{})
	b.preVote.suspicion = 10 // It outlasts the ticks between the answers.
	b.hearResponders(func(from wire.ReplicaID, view wire.View) wire.Message {
		return &wire.PreVote{View: view, Replica: from, Granted: true}
	})
	return b.suffices(viewChangeSizes), b.view > b.asked
}

func (b *ballot) hasVoted() bool { return b.vote != nil || b.isPrimary() }

func (b *ballot) votesAfterAnnouncements() (want, got bool) {
	b.elect()
	b.hearResponders(announcement)
	return b.suffices(viewChangeSizes), b.hasVoted()
}

func (b *ballot) sealsView() (want, got bool) {
	b.elect()
	b.step(EnableSeals{})
	b.hear(b.list.Nodes(), b.asked, func(from wire.ReplicaID, view wire.View) wire.Message {
		return &wire.StartViewChange{View: view, Replica: from, Incarnation: bootOf(from)}
	})
	b.hearResponders(func(from wire.ReplicaID, view wire.View) wire.Message {
		return &wire.StartViewChange{
			View: view, Replica: from, Incarnation: bootOf(from), Asker: b.config.Incarnation,
			Round: b.seal.round,
		}
	})
	return b.suffices(viewChangeSizes), b.hasVoted()
}

func (b *ballot) startsView() (want, got bool) {
	b.elect()
	b.hear(b.list.Nodes(), b.asked, announcement)
	b.hearResponders(b.trustedVote)
	return b.suffices(viewChangeSizes), b.isPrimary()
}

func (b *ballot) startsViewWithUntrustedVotes() (want, got bool) {
	b.elect()
	b.hear(b.list.Nodes(), b.asked, announcement)
	b.hearResponders(func(from wire.ReplicaID, view wire.View) wire.Message {
		vote := b.voteOf(from, view)
		vote.Untrusted = true
		return vote
	})
	return b.support(b.config.Replica) == b.electorate().Count(), b.isPrimary()
}

// dropsOp gives one voter an op with a corrupt body. All other votes lack the op, and so nack it.
func (b *ballot) dropsOp() (want, got bool) {
	b.elect()
	holder := b.voter(1)
	vote := b.voteOf(holder, b.asked)
	lost := &wire.Prepare{Header: wire.PrepareHeader{Op: 1, View: b.asked - 1, Operation: 240}}
	if head := b.log.head(); head > 0 {
		lost.Header.Op, lost.Header.Parent = head+1, b.log.at(head).Checksum
	}
	lost.Seal()
	vote.LogView, vote.Headers = lost.Header.View, append(vote.Headers, lost.Header)
	vote.Present, vote.Nack = append(vote.Present, false), append(vote.Nack, false)
	vote.Faulty = append(vote.Faulty, true)
	b.step(received(vote))
	b.responders &^= members.Only(holder)
	b.hearResponders(b.trustedVote)
	return b.suffices(nackSizes), b.isPrimary()
}

// rejoins needs so many confirmations that the rest, with the wiped replica, start no later view.
func (b *ballot) rejoins() (want, got bool) {
	self, primary := b.voter(1), b.voter(0)
	b.boot(self, Recovered{Wiped: true})
	b.responders &^= members.Only(self)
	b.step(received(&wire.StartView{View: b.asked, Replica: primary, Incarnation: bootOf(self)}))
	b.hearResponders(b.confirmation)
	voters := b.electorate().Count()
	return voters-b.support(primary) < viewChangeSizes[voters], !b.lost.wiped
}

func (b *ballot) abstains() (want, got bool) {
	self := b.voter(1)
	b.boot(self, Recovered{Wiped: true})
	b.responders &^= members.Only(self)
	b.step(EnablePreVote{})
	b.hearResponders(announcement)
	voted := slices.ContainsFunc(b.sent, func(e Envelope) bool {
		vote, is := e.Message.(*wire.DoViewChange)
		return is && vote.View == b.asked
	})
	return b.support() >= viewChangeSizes[b.electorate().Count()], voted
}

// changingLists returns lists with two epochs, and with a further learner if there is room. Bit n
// of a set stands for node n.
func changingLists() (lists []*members.List) {
	for _, voters := range [][2]members.Nodes{
		{0b001, 0b011},
		{0b011, 0b010},
		{0b0111, 0b1111},
		{0b0111, 0b1101},
		{0b00111, 0b11111},
		{0b11111, 0b11001},
		{0b0000111, 0b1111110},
	} {
		nodes := min((voters[0]|voters[1]).Count()+1, ReplicaCountMax)
		list := members.Founders("test", make([]members.Address, nodes))
		list.Epochs = []members.Epoch{{Voters: voters[0]}, {Number: 1, Voters: voters[1]}}
		lists = append(lists, list)
	}
	return lists
}

func TestEachQuorumDuringAChangeCountsOnlyTheVotersOfItsEpoch(t *testing.T) {
	t.Parallel()
	views := [2]wire.View{2, members.EpochNumber(1).First() + 2}
	for name, question := range map[string]struct {
		ask       func(*ballot) (want, got bool)
		votersMin int
	}{
		"commit":          {(*ballot).commits, 1},
		"read":            {(*ballot).confirmsRead, 1},
		"pre-vote":        {(*ballot).leavesView, 1},
		"announcements":   {(*ballot).votesAfterAnnouncements, 1},
		"seal":            {(*ballot).sealsView, 1},
		"votes":           {(*ballot).startsView, 1},
		"untrusted votes": {(*ballot).startsViewWithUntrustedVotes, 1},
		"nacks":           {(*ballot).dropsOp, 2},
		"rejoining":       {(*ballot).rejoins, 2},
		"abstention":      {(*ballot).abstains, 2},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, list := range changingLists() {
				for epoch, view := range views {
					if list.Voters(view).Count() < question.votersMin {
						continue
					}
					for responders := range list.Nodes() + 1 {
						b := &ballot{t: t, list: list, asked: view, other: views[1-epoch], responders: responders}
						want, got := question.ask(b)
						require.Equal(t, want, got, "epoch %d of %v, responders %v", epoch, list.Epochs, responders)
					}
				}
			}
		})
	}
}

// A learner takes no part in the view change that gives up lost ops, so its commit number may be
// that of such an op (R37).
func TestAPrimaryTakesACommitNumberOnlyFromAVoter(t *testing.T) {
	t.Parallel()
	const view = 2
	learners := 0
	for _, list := range changingLists() {
		for from := range list.Nodes().All {
			b := &ballot{t: t, list: list, asked: view, other: members.EpochNumber(1).First() + view}
			if b.lead(); b.electorate().Count() < 2 || from == b.config.Replica {
				continue
			}
			b.step(received(&wire.Request{
				Operation: members.OperationChange, Number: wire.RequestNumber(b.other),
			}))
			require.EqualValues(t, 1, b.log.head())
			require.Zero(t, b.commitMax)
			b.step(received(&wire.Commit{View: view, Replica: from, Commit: 1}))
			require.Equal(t, b.electorate().Has(from), b.commitMax == 1, "node %d of %v", from, list)
			if !b.electorate().Has(from) {
				learners++
			}
		}
	}
	require.Positive(t, learners)
}
