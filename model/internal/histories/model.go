package histories

import (
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/explore"
	"github.com/viewstamp/viewstamp/model/internal/scaffold"
)

// ActionKind names an action of Histories.tla.
type ActionKind uint8

// The actions, in the order of Histories!Next.
const (
	Produce       ActionKind = iota + 1 // The partition appends a message.
	Cover                               // The primary takes a checkpoint.
	ChangeView                          // A view begins, and may lack messages above the checkpoint.
	Restore                             // A cluster begins from a backup.
	Poll                                // The consumer reads a message.
	Compare                             // It goes back to where its history and the present one part.
	SendCommit                          // It commits what it has read.
	ExecuteCommit                       // The partition accepts that commit.
	ChooseMark                          // A node learns where the messages to delete end.
	ConfirmMark                         // It learns that a checkpoint covers them.
)

var actionNames = scaffold.Names[ActionKind]{
	"", "Produce", "Cover", "ChangeView", "Restore", "Poll", "Compare", "SendCommit",
	"ExecuteCommit", "ChooseMark", "ConfirmMark",
}

func (k ActionKind) beginsHistory() bool { return k == ChangeView || k == Restore }

// Action is an action with its argument.
type Action struct {
	Kind ActionKind
	// Kept is the number of messages with which a new history begins.
	Kept uint8
}

// Name returns the action's name without arguments.
func (a Action) Name() string { return actionNames.Of(a.Kind) }

// String returns the label, as in Restore(2).
func (a Action) String() string {
	if a.Kind.beginsHistory() {
		return scaffold.Label(a.Name(), scaffold.Number(a.Kept))
	}
	return scaffold.Label(a.Name())
}

func (c Config) actions() (all []Action) {
	for _, kind := range actionNames.All() {
		for _, kept := range scaffold.Range(0, c.MaxMessage) {
			if kept == 0 || kind.beginsHistory() {
				all = append(all, Action{kind, kept})
			}
		}
	}
	return all
}

// ActionCalls returns the TLA+ call of every action, for the comparison with TLC.
func ActionCalls(c Config) []scaffold.ActionCall {
	return lists.Map(lists.Map(c.actions(), Action.String), scaffold.Call)
}

// step returns the state after an action, and whether the action is enabled.
func (c Config) step(s State, a Action) (_ State, enabled bool) {
	end, read := s.Log.end(), s.Trail.end()
	switch a.Kind {
	case Produce:
		enabled = int(s.Appended) < c.MaxMessage
		s.Appended++
		s.Log[end] = s.Appended
	case Cover:
		enabled = s.Covered < end
		s.Covered = end
	case ChangeView:
		enabled = a.Kept >= s.Covered && c.beginHistory(&s, a.Kept)
	case Restore:
		enabled = c.restore(&s, a.Kept)
	case Poll:
		enabled = s.Known == s.History && read < end
		s.Trail[read] = s.Log[read]
		s.Received |= 1 << s.Log[read]
	case Compare:
		enabled = s.Known != s.History
		c.compare(&s)
	case SendCommit:
		enabled = read > 0 && s.Commit != Position{s.Known, read}
		s.Commit = Position{s.Known, read}
	case ExecuteCommit:
		enabled = c.acceptsCommit(&s)
		s.Stored = s.Commit.Offset
	case ChooseMark:
		enabled = s.Deletion == Position{} && s.Mark < end
		s.Deletion = Position{s.History, end}
		s.Doomed |= s.Log.through(end)
	case ConfirmMark:
		enabled = c.confirmsMark(&s)
		s.Mark, s.Deletion = s.Deletion.Offset, Position{}
	}
	return s, enabled
}

func (c Config) beginHistory(s *State, kept uint8) (enabled bool) {
	enabled = int(s.History%historiesPerCluster) < c.MaxHistory && kept <= s.Log.end()
	s.History++
	s.Stored = min(s.Stored, kept)
	clear(s.Log[kept:])
	return enabled
}

func (c Config) restore(s *State, kept uint8) (enabled bool) {
	s.Covered, s.Deletion = kept, Position{}
	if !c.has("restore_keeps_mark") {
		s.Mark = min(s.Mark, kept)
	}
	before := s.History
	enabled = c.beginHistory(s, kept)
	switch {
	case !c.Results:
	case c.has("serves_before_identity") && before >= historiesPerCluster:
		s.History = before
	default:
		s.History += historiesPerCluster
	}
	return enabled
}

// eachBackup yields a restored state for each stored offset that the backup may have.
func eachBackup(s State, yield func(State)) {
	for stored := range s.Stored + 1 {
		s.Stored, s.Received = stored, s.Log.through(stored)
		yield(s)
	}
}

func (c Config) compare(s *State) {
	isRestored := s.Known/historiesPerCluster != s.History/historiesPerCluster
	s.Known = s.History
	if isRestored && !c.has("restore_keeps_position") {
		s.Trail = s.Log
		clear(s.Trail[s.Stored:])
	} else {
		clear(s.Trail[c.lastSurvivor(s):])
	}
}

// lastSurvivor returns the highest offset at which the log has what the consumer has read.
func (c Config) lastSurvivor(s *State) uint8 {
	offset := s.Log.end()
	for offset > 0 && s.Trail[offset-1] != s.Log[offset-1] && !c.has("only_length_compared") {
		offset--
	}
	return offset
}

func (c Config) acceptsCommit(s *State) bool {
	isPresent := s.Commit.History == s.History || c.has("commit_names_no_history")
	return isPresent && s.Stored < s.Commit.Offset && s.Commit.Offset <= s.Log.end()
}

func (c Config) confirmsMark(s *State) bool {
	isPresent := s.Deletion.History == s.History || c.has("mark_names_no_history")
	isCovered := s.Deletion.Offset <= s.Covered || c.has("mark_before_checkpoint")
	return s.Deletion != Position{} && isPresent && isCovered
}

// Model returns the model of Histories.tla.
func Model(c Config) explore.Model[State, Action] {
	actions := c.actions()
	return explore.Model[State, Action]{
		Name: "Histories", Key: c.appendCanonical, Canonical: c.appendCanonical,
		Init: func() []State { return []State{{}} },
		Next: func(s State, yield func(Action, State)) {
			for _, a := range actions {
				switch t, enabled := c.step(s, a); {
				case enabled && a.Kind == Restore && c.Results:
					eachBackup(t, func(u State) { yield(a, u) })
				case enabled:
					yield(a, t)
				}
			}
		},
		Always: []explore.Property[State]{
			scaffold.Holds("NoneSkipped", "the stored offset is past a message that has no result",
				func(s *State) bool { return s.Log.through(s.Stored)&^s.Received == 0 }),
			scaffold.Holds("OnlyDoomedDeleted", "a mark deletes a message that came after the request",
				func(s *State) bool { return s.Log.through(s.Mark)&^s.Doomed == 0 }),
		},
	}
}
