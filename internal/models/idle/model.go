package idle

import (
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/explore"
)

// Bug is a mutant, by its name in BugNames of Idle.tla, where each is explained.
type Bug string

// Bugs returns all mutants, in the order of BugNames.
func Bugs() []Bug {
	return []Bug{
		"grant_any_report", "grant_outlives_op", "return_wakes_nobody", "loss_wakes_nobody",
		"sleep_on_late_grant",
	}
}

// Config holds the constants of Idle.tla.
type Config struct {
	MaxOp int
	Bugs  []Bug
}

// Validate returns an error for the first constant that the model does not support.
func (c Config) Validate() error {
	return scaffold.First("Idle", scaffold.In("MaxOp", c.MaxOp, 1, 7), scaffold.Known(c.Bugs, Bugs()))
}

func (c Config) has(b Bug) bool { return slices.Contains(c.Bugs, b) }

// State is a state of Idle.tla. Bit n of Reports and Grants stands for commit number n.
type State struct {
	Commit, Executed, Reports, Grants                                   uint8
	Granted, PrimaryAsleep, BackupAsleep, BackupSuspect, PrimarySuspect bool
}

func appendCanonical(dst []byte, s State) []byte {
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{Name: "backup_asleep", Value: scaffold.Bool(s.BackupAsleep)},
		{Name: "backup_suspect", Value: scaffold.Bool(s.BackupSuspect)},
		{Name: "commit", Value: strconv.Itoa(int(s.Commit))},
		{Name: "executed", Value: strconv.Itoa(int(s.Executed))},
		{Name: "granted", Value: scaffold.Bool(s.Granted)},
		{Name: "grants", Value: scaffold.Bits(s.Grants)},
		{Name: "primary_asleep", Value: scaffold.Bool(s.PrimaryAsleep)},
		{Name: "primary_suspect", Value: scaffold.Bool(s.PrimarySuspect)},
		{Name: "reports", Value: scaffold.Bits(s.Reports)},
	})
}

// ActionKind names an action of Idle.tla. No action has arguments.
type ActionKind uint8

// The actions, in the order of Idle!Next.
const (
	Commit ActionKind = iota + 1
	Heartbeat
	Report
	Grant
	PrimarySleep
	BackupSleep
	JudgeBackup
	JudgePrimary
)

// ActionNames are the module's names of the kinds.
var ActionNames = scaffold.Names[ActionKind]{
	"", "Commit", "Heartbeat", "Report", "Grant", "PrimarySleep", "BackupSleep", "JudgeBackup",
	"JudgePrimary",
}

// String returns the action's name in the module.
func (k ActionKind) String() string { return ActionNames.Of(k) }

// Name returns the same as String.
func (k ActionKind) Name() string { return k.String() }

// ActionCalls returns the TLA+ call of every action, for the comparison with TLC.
func ActionCalls(Config) []scaffold.ActionCall {
	return lists.Map(ActionNames[1:], scaffold.Call)
}

// Step changes the state and reports whether the action was enabled.
func (c Config) Step(s *State, k ActionKind) (enabled bool) {
	switch enabled = true; k {
	case Commit:
		s.Commit, s.PrimaryAsleep, s.Granted = s.Commit+1, false, s.Granted && c.has("grant_outlives_op")
		enabled = int(s.Commit) <= c.MaxOp
	case Heartbeat:
		s.Executed, s.BackupAsleep, enabled = s.Commit, false, !s.PrimaryAsleep
	case Report:
		s.Reports, enabled = s.Reports|1<<s.Executed, !s.BackupAsleep
	case Grant:
		s.Granted, s.Grants, s.PrimaryAsleep = true, s.Grants|1<<s.Commit, false
		enabled = s.Reports&(1<<s.Commit) != 0 || s.Reports != 0 && c.has("grant_any_report")
	case PrimarySleep:
		s.PrimaryAsleep, enabled = true, s.Granted || s.BackupSuspect
	case BackupSleep:
		s.BackupAsleep = true
		enabled = s.Grants&(1<<s.Executed) != 0 && (!s.PrimarySuspect || c.has("sleep_on_late_grant"))
	case JudgeBackup:
		s.BackupSuspect = !s.BackupSuspect
		s.PrimaryAsleep = s.PrimaryAsleep &&
			(s.Granted || s.BackupSuspect || c.has("return_wakes_nobody"))
	case JudgePrimary:
		s.PrimarySuspect = !s.PrimarySuspect
		s.BackupAsleep = s.BackupAsleep && (!s.PrimarySuspect || c.has("loss_wakes_nobody"))
	}
	return enabled
}

// Model returns the model of Idle.tla.
func Model(c Config) explore.Model[State, ActionKind] {
	return explore.Model[State, ActionKind]{
		Name: "Idle", Key: appendCanonical, Canonical: appendCanonical,
		Init: func() []State { return []State{{}} },
		Next: func(s State, yield func(ActionKind, State)) {
			for _, k := range ActionNames.All() {
				if t := s; c.Step(&t, k) {
					yield(k, t)
				}
			}
		},
		Always: []explore.Property[State]{
			scaffold.Holds("LagKeepsAwake", "the primary sleeps although a backup that it can reach lags",
				func(s *State) bool { return s.Executed >= s.Commit || s.BackupSuspect || !s.PrimaryAsleep }),
			scaffold.Holds("LossKeepsAwake", "the backup sleeps although it suspects the primary's node",
				func(s *State) bool { return !s.PrimarySuspect || !s.BackupAsleep }),
		},
		Sometimes: []explore.Goal[State]{{Name: "AllAsleep", Reached: func(s State) bool {
			return s.PrimaryAsleep && s.BackupAsleep && s.Executed > 0
		}}},
	}
}
