package coreeval

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/eval"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/core"
)

// encoder writes the parts of the Go model's state as values of TLA+.
type encoder struct {
	*eval.Machine

	// views has the model's number for each view of the text.
	views []core.View
	// logs has the entries that were encoded so far.
	logs map[*core.Entry]eval.Value
	// votes has the votes that were encoded so far.
	votes map[*core.Vote]eval.Value
}

// absent is a further replica of the text, which never boots. It is the voter of each epoch whose
// voters the run has not named.
const absent = core.ReplicasMax

// faultNames has the name of each bit of [core.Faults].
var faultNames = []string{"log", "cache", "snapshot", "read", "copy"}

func field(name string, v eval.Value) eval.Field { return eval.Field{Name: name, Value: v} }

func op(n core.Op) eval.Value { return eval.Int(int(n)) }

func setOf[T any](c *encoder, members []T, encode func(T) eval.Value) eval.Value {
	return c.Set(lists.Map(members, encode)...)
}

// fromZero returns the function on 0, 1 and so on that has these results.
func (c *encoder) fromZero(results []eval.Value) eval.Value {
	return c.Function(c.Range(0, len(results)-1), results)
}

func (c *encoder) view(v core.View) eval.Value {
	i, found := slices.BinarySearch(c.views, v)
	if !found {
		panic("coreeval: a state has a view that no step has named")
	}
	return eval.Int(i)
}

func (c *encoder) replicas(s core.Replicas) eval.Value {
	return setOf(c, s.Members(), eval.Int)
}

func (c *encoder) faults(f core.Faults) (names []eval.Value) {
	for bit, name := range faultNames {
		if f>>bit&1 != 0 {
			names = append(names, c.String(name))
		}
	}
	return names
}

func (c *encoder) log(e *core.Entry) eval.Value {
	if e == nil {
		return c.Sequence()
	}
	v, found := c.logs[e]
	if !found {
		header := c.Record(field("view", c.view(e.View)), field("change", c.view(e.Change)))
		v = c.Append(c.log(e.Parent), header)
		c.logs[e] = v
	}
	return v
}

func (c *encoder) entries(s core.Set) eval.Value { return setOf(c, s, c.log) }

func (c *encoder) boot(b core.Boot) eval.Value {
	return c.Record(field("from", eval.Int(b.From)), field("boot", eval.Int(b.Number)))
}

func (c *encoder) replica(r *core.Replica) eval.Value {
	return c.Record(
		field("status", c.String(string(r.Status))), field("boot", eval.Int(r.Boot)),
		field("view", c.view(r.View)), field("promised", c.view(r.Promised)),
		field("log_view", c.view(r.LogView)), field("log", c.log(r.Log)),
		field("base", op(r.Base)), field("tip", c.log(r.Tip)),
		field("written", c.entries(r.Written)), field("filling", c.entries(r.Filling)),
		field("stored", c.entries(r.Stored)), field("faulty", c.entries(r.Faulty)),
		field("doubtful", c.entries(r.Doubtful)), field("refused", c.entries(r.Refused)),
		field("detached", c.entries(r.Detached)), field("untrusted", eval.Bool(r.Untrusted)),
		field("intact", c.intact(r.Intact)), field("wiped", eval.Bool(r.Wiped)),
		field("checkpoint", op(r.Checkpoint)), field("commit_min", op(r.CommitMin)),
		field("commit_max", op(r.CommitMax)), field("executing", c.log(r.Executing)),
		field("fetching", c.log(r.Fetching)), field("installing", c.log(r.Installing)),
		field("pending", c.pending(&r.Pending)), field("asked", setOf(c, r.Asked, c.boot)),
		field("stayed", c.replicas(r.Stayed)), field("voted", eval.Bool(r.Voted)),
		field("merged", c.merged(r.Merged)), field("answers", setOf(c, r.Answers, c.answer)),
		field("confirmations", setOf(c, r.Confirmations, c.confirmation)),
		field("abstained", c.view(r.Abstained)), field("faults", c.Set(c.faults(r.Faults)...)),
		field("exposed", c.entries(r.Exposed)), field("struck", eval.Bool(r.Struck)),
	)
}

func (c *encoder) intact(h *core.Holding) eval.Value {
	if h == nil {
		return c.Sequence()
	}
	return c.Sequence(c.Record(field("log_view", c.view(h.LogView)), field("log", c.log(h.Log)),
		field("base", op(h.Base)), field("had", c.entries(h.Had))))
}

func (c *encoder) pending(p *core.Pending) eval.Value {
	return c.Record(field("kind", c.String(p.Kind.String())), field("view", c.view(p.View)),
		field("log_view", c.view(p.LogView)), field("log", c.log(p.Log)), field("commit", op(p.Commit)))
}

func (c *encoder) merged(m *core.Merged) eval.Value {
	if m == nil {
		return c.Sequence()
	}
	return c.Sequence(c.Record(field("log", c.log(m.Log)), field("base", op(m.Base)),
		field("commit", op(m.Commit)), field("open", setOf(c, m.Open, op))))
}

func (c *encoder) answer(a core.Answer) eval.Value {
	return c.Record(field("view", c.view(a.View)), field("op", op(a.Op)))
}

func (c *encoder) confirmation(x core.Confirmation) eval.Value {
	return c.Record(field("from", eval.Int(x.From)), field("view", c.view(x.View)))
}

func (c *encoder) messages(m *core.Messages) eval.Value {
	return c.Record(
		field("left", c.replicas(m.Left)), field("boots", setOf(c, m.Boots, c.boot)),
		field("sealed", eval.Bool(m.Sealed)), field("votes", setOf(c, m.Votes, c.vote)),
		field("logs", c.entries(m.Logs)), field("starts", eval.Int(m.Starts)),
		field("tip", c.log(m.Tip)), field("commit", op(m.Commit)),
		field("acks", c.fromZero(append(lists.Map(m.Acks[:], op), op(0)))),
		field("reads", c.Sequence(lists.Map(m.Reads, c.read)...)),
	)
}

func (c *encoder) read(r core.Read) eval.Value {
	return c.Record(field("index", op(r.Index)), field("confirmed", c.replicas(r.Confirmed)),
		field("committed", op(r.Committed)))
}

func (c *encoder) vote(v *core.Vote) eval.Value {
	if c.votes[v] == 0 {
		c.votes[v] = c.Record(
			field("from", eval.Int(v.From)), field("log_view", c.view(v.LogView)),
			field("log", c.log(v.Log)), field("base", op(v.Base)), field("commit", op(v.Commit)),
			field("untrusted", eval.Bool(v.Untrusted)), field("stored", c.entries(v.Stored)),
			field("faulty", c.entries(v.Faulty)), field("nacked", c.entries(v.Nacked)),
			field("detached", c.entries(v.Detached)),
		)
	}
	return c.votes[v]
}

func (c *encoder) report(b *core.Report) eval.Value {
	return c.Record(
		field("view", c.view(b.View)), field("log_view", c.view(b.LogView)),
		field("log", c.log(b.Log)), field("checkpoint", c.log(b.Checkpoint)),
		field("base", op(b.Base)), field("stored", c.entries(b.Stored)),
		field("faulty", c.entries(b.Faulty)), field("doubtful", c.entries(b.Doubtful)),
		field("detached", c.entries(b.Detached)), field("untrusted", eval.Bool(b.Untrusted)),
		field("wiped", eval.Bool(b.Wiped)),
	)
}

// variable returns the place of a variable in a state.
func (c *encoder) variable(s eval.State, name string) *eval.Value {
	return &s[slices.Index(c.Variables(), name)]
}

// state returns the variables that the model has. The others are zero.
func (c *encoder) state(s *core.State) eval.State {
	var replicas []eval.Value
	for r := range s.Replicas {
		replicas = append(replicas, c.replica(&s.Replicas[r]))
	}
	replicas = append(replicas, c.replica(&core.Replica{}))
	messages := slices.Repeat([]eval.Value{c.messages(&core.Messages{})}, len(c.views))
	for _, m := range s.Views {
		messages[c.Number(c.view(m.View))] = c.messages(m)
	}
	return c.stateWith(s, c.fromZero(replicas), c.fromZero(messages))
}

// stateAfter is state for the result of a step. It encodes only the replicas and views that the
// step is about, and takes the rest from the state before.
func (c *encoder) stateAfter(
	s *core.State, step *core.Step, before eval.State,
) eval.State {
	if step.Kind == core.Merge { // A loss lowers the commit numbers of all views.
		return c.state(s)
	}
	rep, msgs := *c.variable(before, "rep"), *c.variable(before, "msgs")
	r := &s.Replicas[step.Replica]
	for _, replica := range slices.Compact([]int{step.Replica, addressee(step)}) {
		rep = c.With(rep, eval.Int(replica), c.replica(&s.Replicas[replica]))
	}
	for _, v := range slices.Compact([]core.View{r.View, step.View, r.Pending.LogView}) {
		msgs = c.With(msgs, c.view(v), c.messages(s.In(v)))
	}
	return c.stateWith(s, rep, msgs)
}

// addressee returns the replica whose state a step changes.
func addressee(step *core.Step) int {
	k := step.Kind
	if k == core.ReceiveProbe || k == core.ConfirmToWiped || k == core.ConfirmSeal {
		return step.Peer
	}
	return step.Replica
}

func (c *encoder) stateWith(s *core.State, rep, msgs eval.Value) eval.State {
	state := make(eval.State, len(c.Variables()))
	*c.variable(state, "rep"), *c.variable(state, "msgs") = rep, msgs
	*c.variable(state, "checkpoints") = c.entries(s.Checkpoints)
	*c.variable(state, "committed") = c.log(s.Committed)
	*c.variable(state, "stale_read") = eval.Bool(s.StaleRead)
	return state
}

// choices returns what a step has chosen, by the names that the text's actions bind. s is the state
// before the step.
func (c *encoder) choices(s *core.State, step *core.Step) eval.Choices {
	chosen := eval.Choices{
		"v": c.view(step.View), "change": c.view(step.View), "e": c.log(step.Entry),
		"log": c.log(step.Entry), "base": op(step.Base), "commit": op(step.Commit),
		"op": op(step.Commit), "q": eval.Int(step.Peer),
	}
	switch view := s.Replicas[step.Replica].View; step.Kind { //nolint:exhaustive // See above.
	case core.BeginExecute:
		delete(chosen, "e") // Only a mutant has a choice.
	case core.ConfirmReads:
		chosen["n"] = eval.Int(min(step.Reads, len(s.In(view).Reads)))
	case core.Damage:
		chosen["f"], chosen["named"] = c.faults(step.Fault)[0], c.entries(step.Named)
	case core.Wipe:
		chosen["f"] = append(c.faults(step.Fault), c.String("disk"))[0]
	case core.Merge:
		votes := s.Ballot(view, step.Quorum, step.Blank)
		if len(votes) < step.Quorum.Count() {
			votes = append(votes, &core.Vote{From: absent}) // It stands for those never sent.
		}
		chosen["D"] = setOf(c, votes, c.vote)
	}
	return chosen
}
