package corerun

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/model/core"
)

// Client is the sender of a request.
const Client = -1

// Message is what one step of a path has sent, and a later one has used.
type Message struct {
	// From is a replica or [Client].
	From int
	// To is a replica. It equals From for the vote of a primary-elect, which never travels.
	To int
	// Sent is the number of the step that sent it, or 0 for a client's.
	Sent int
	// Received is the number of the step that completes its handling. For a StartView that is
	// Adopt, and not BeginAdopt. It is 0 for a vote that no other replica has merged.
	Received int
	// Text has its kind, and the fields that decide what the receiver does.
	Text string
	// Blamed is set if it has a part in the violation; see [Blame].
	Blamed bool
}

// Messages returns the messages of a path, in the order in which they were received. The votes
// that were never received come last.
func (p Path) Messages() (all []Message) {
	for i := range p.Steps {
		d := delivery{Path: p, at: i, step: &p.Steps[i], was: &p.before(i).Replicas[p.Steps[i].Replica]}
		d.normalCase()
		d.viewChange()
		d.recovery()
		all = append(all, d.messages...)
	}
	all = append(all, p.unreceivedVotes(all)...)
	Blame(all, p.effects(), p.completion(p.Objected()))
	return all
}

func (p Path) effects() []Effect {
	effects := make([]Effect, len(p.Steps))
	for i := range p.Steps {
		t := &p.Steps[i]
		effects[i] = Effect{Replica: t.Replica, Head: t.actor().Log.Len()}
	}
	return effects
}

// completion returns the number of the step that ends the write which a step has begun. For any
// other step it returns the same number.
func (p Path) completion(number int) int {
	if number == 0 || !slices.Contains(preparatory, p.Steps[number-1].Kind) {
		return number
	}
	replica := p.Steps[number-1].Replica
	return number + 1 + slices.IndexFunc(p.Steps[number:], func(t Taken) bool {
		return t.Replica == replica
	})
}

// unreceivedVotes returns the votes that are not among the received messages.
func (p Path) unreceivedVotes(received []Message) (votes []Message) {
	for i := range p.Steps {
		t := &p.Steps[i]
		vote, view := t.vote()
		isReceived := slices.ContainsFunc(received, func(m Message) bool {
			return m.Sent == i+1 && p.Steps[m.Received-1].Kind == core.Merge
		})
		if vote != nil && !isReceived {
			votes = append(votes, Message{
				From: t.Replica, To: t.After.Primary(view), Sent: i + 1, Text: voteMessage(view, vote),
			})
		}
	}
	return votes
}

// vote returns the vote that a step sends, or nil, and its view.
func (t *Taken) vote() (*core.Vote, core.View) {
	self := core.Only(t.Replica)
	switch t.Kind { //nolint:exhaustive // The others send no vote.
	case core.Abstain:
		return t.After.Ballot(t.View, self, self)[0], t.View
	case core.SendVote:
		for _, vote := range slices.Backward(t.After.In(t.actor().View).Votes) {
			if vote.From == t.Replica {
				return vote, t.actor().View
			}
		}
	}
	return nil, 0
}

func voteMessage(view core.View, vote *core.Vote) string {
	return fmt.Sprintf("DoViewChange view=%d %s", view, VoteText(vote))
}

// delivery collects the messages that one step uses.
type delivery struct {
	Path

	// at is the index of the step.
	at int
	// step is that step.
	step *Taken
	// was is its replica before the step.
	was *core.Replica
	// messages are those found so far.
	messages []Message
}

// from adds a message of the latest earlier step of another replica for which sends holds. It
// reports whether there is such a step.
func (d *delivery) from(sends func(*Taken) bool, format string, args ...any) bool {
	for i := d.at - 1; i >= 0; i-- {
		t := &d.Steps[i]
		if t.Replica != d.step.Replica && !slices.Contains(preparatory, t.Kind) && sends(t) {
			d.messages = append(d.messages, Message{
				From: t.Replica, To: d.step.Replica, Sent: i + 1, Received: d.at + 1,
				Text: fmt.Sprintf(format, args...),
			})
			return true
		}
	}
	return false
}

func (d *delivery) fromClient(text string) {
	d.messages = append(d.messages,
		Message{From: Client, To: d.step.Replica, Received: d.at + 1, Text: text})
}

// actor returns the replica of a step, as it is after that step.
func (t *Taken) actor() *core.Replica { return &t.After.Replicas[t.Replica] }

// is returns the test for a step of some kinds by a replica that is then in a view.
func is(replica int, view core.View, kinds ...core.Kind) func(*Taken) bool {
	return func(t *Taken) bool {
		return t.Replica == replica && t.actor().View == view && slices.Contains(kinds, t.Kind)
	}
}

func (d *delivery) normalCase() {
	step, view := d.step, d.was.View
	e := subjectOf(d.before(d.at), step)
	switch step.Kind { //nolint:exhaustive // The other two methods have the rest.
	case core.Request:
		d.fromClient("Request")
	case core.ReceiveRead:
		d.fromClient("Read")
	case core.StoreAppend:
		d.from(func(t *Taken) bool { return t.Kind == core.Request && t.actor().Tip == e },
			"Prepare op=%s", OpName(e))
	case core.Commit:
		for _, backup := range step.Quorum.Members() {
			d.acknowledgement(backup, e)
		}
	case core.LearnCommit:
		d.from(func(t *Taken) bool {
			return t.After.IsPrimary(t.Replica) && t.actor().View == view &&
				t.actor().CommitMax >= step.Commit
		}, "Commit view=%d commit=%d", view, step.Commit)
	case core.StoreFill:
		d.from(func(t *Taken) bool { return t.actor().Stored.Has(e) },
			"RepairPrepare op=%s", OpName(e))
	case core.Install:
		d.from(func(t *Taken) bool { return t.Kind == core.TakeCheckpoint && t.Entry == e },
			"Checkpoint op=%s", OpName(e))
	case core.ConfirmReads:
		d.from(is(step.After.Primary(view), view, core.ReceiveRead), "ConfirmView view=%d", view)
	case core.AnswerRead:
		for _, backup := range d.before(d.at).In(view).Reads[0].Confirmed.Members() {
			d.from(is(backup, view, core.ConfirmReads), "ConfirmViewOK view=%d", view)
		}
	}
}

// acknowledgement adds the PrepareOK of a backup that a commit counts. Under a mutant it may be of
// another view or prepare, so the text has its own.
func (d *delivery) acknowledgement(backup int, e *core.Entry) {
	for i := d.at - 1; i >= 0; i-- {
		ack := &d.Steps[i]
		if ack.Replica == backup && ack.Kind == core.Acknowledge && ack.Entry.Op >= e.Op {
			d.from(func(t *Taken) bool { return t == ack }, "PrepareOK view=%d op=%s", ack.actor().View,
				OpName(ack.Entry))
			return
		}
	}
}

func (d *delivery) viewChange() {
	step, view := d.step, d.step.actor().View
	announces := func(t *Taken) bool {
		return is(t.Replica, view, core.EnterViewChange, core.EnterEpoch)(t)
	}
	switch step.Kind { //nolint:exhaustive // The other two methods have the rest.
	case core.EnterViewChange:
		d.from(announces, "StartViewChange view=%d", view)
	case core.ConfirmSeal:
		d.from(is(step.Peer, view, core.BeginSeal), "StartViewChange view=%d question", view)
	case core.Seal:
		for _, peer := range d.was.Stayed.Members() {
			d.from(is(peer, view, core.ConfirmSeal), "StartViewChange view=%d answer", view)
		}
	case core.Merge:
		for _, vote := range step.After.Ballot(view, step.Quorum, step.Blank) {
			sends := func(t *Taken) bool {
				sent, _ := t.vote()
				return sent == vote
			}
			d.from(sends, "%s", voteMessage(view, vote))
		}
	case core.EnterEpoch:
		log := d.was.Pending.Log
		if log != d.was.Log || d.was.CommitMax < log.Len() {
			d.from(func(t *Taken) bool { return t.Kind == core.EnterEpoch && t.actor().Log == log },
				"StartView view=%d log=%s", d.was.Pending.LogView, LogText(log))
		}
	}
}

// VoteText has the fields of a vote that decide a merge.
func VoteText(v *core.Vote) string {
	text := fmt.Sprintf("log_view=%d log=%s", v.LogView, LogText(v.Log))
	for _, part := range []struct {
		name string
		set  core.Set
	}{{"nacked", v.Nacked}, {"faulty", v.Faulty}, {"detached", v.Detached}} {
		if len(part.set) > 0 {
			text += fmt.Sprintf(" %s=%s", part.name, SetText(part.set))
		}
	}
	if v.Commit > 0 {
		text += fmt.Sprintf(" commit=%d", v.Commit)
	}
	if v.Untrusted {
		text += " untrusted"
	}
	return text
}

func (d *delivery) recovery() {
	step := d.step
	switch step.Kind { //nolint:exhaustive // The other two methods have the rest.
	case core.ReceiveProbe, core.ConfirmToWiped:
		boots := func(t *Taken) bool { return t.Replica == step.Peer && t.Kind == core.Restart }
		if step.Kind == core.ReceiveProbe {
			d.from(boots, "RequestStartView")
		} else {
			d.from(boots, "ConfirmView view=%d", d.was.View)
		}
	case core.Adopt:
		d.startView()
		for _, c := range d.was.Confirmations {
			d.from(is(c.From, c.View, core.ConfirmToWiped), "ConfirmViewOK view=%d", c.View)
		}
	}
}

// startView adds the StartView that a replica adopts: the answer to its probe, or else the one that
// began the view, or else a later one that had that log.
func (d *delivery) startView() {
	const text = "StartView view=%d log=%s"
	view, log := d.was.Pending.View, d.was.Pending.Log
	primary := d.step.After.Primary(view)
	answers := func(t *Taken) bool {
		return is(primary, view, core.ReceiveProbe)(t) && t.Peer == d.step.Replica
	}
	has := func(t *Taken) bool {
		return t.Replica == primary && t.actor().View == view && t.actor().Log == log
	}
	begins := func(t *Taken) bool { return t.Kind == core.Lead && has(t) }
	isAnswer := d.was.HasAnswer(view) && d.from(answers, text, view, LogText(log))
	if !isAnswer && !d.from(begins, text, view, LogText(log)) {
		d.from(has, text, view, LogText(log))
	}
}
