package journal

import (
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

// ActionKind names an action of Journal.tla.
type ActionKind uint8

// The actions, in the order of Journal!Next.
const (
	AppendPrepare ActionKind = iota + 1
	RepairPrepare
	AppendOther
	EnterView
	Adopt
	WriteBatch
	SyncWAL
	WriteSuperblock
	MirrorSuperblock
	SyncSuperblock
	TakeSnapshot
	SyncSnapshot
	RepeatState
	Release
	Kill
	PowerLoss
	Rot
	Misdirect
	DamageSuperblock
	DamageSnapshot
	Boot
	Erase
)

// journalActionNames are the names in the module, by kind.
var journalActionNames = scaffold.Names[ActionKind]{
	AppendPrepare: "AppendPrepare", RepairPrepare: "RepairPrepare",
	AppendOther: "AppendOther", EnterView: "EnterView", Adopt: "Adopt",
	WriteBatch: "WriteBatch", SyncWAL: "SyncWAL",
	WriteSuperblock: "WriteSuperblock", MirrorSuperblock: "MirrorSuperblock",
	SyncSuperblock: "SyncSuperblock", TakeSnapshot: "TakeSnapshot",
	SyncSnapshot: "SyncSnapshot", RepeatState: "RepeatState",
	Release: "Release", Kill: "Kill", PowerLoss: "PowerLoss",
	Rot: "Rot", Misdirect: "Misdirect", DamageSuperblock: "DamageSuperblock",
	DamageSnapshot: "DamageSnapshot", Boot: "Boot", Erase: "Erase",
}

// ActionKinds returns all actions, in the order of Journal!Next.
func ActionKinds() []ActionKind { return journalActionNames.All() }

// String returns the action's name in the module.
func (k ActionKind) String() string { return journalActionNames.Of(k) }

// Left is what SIGKILL leaves of the write under way.
type Left uint8

// What SIGKILL leaves: nothing, a batch of which nothing verifies, or one whose index
// does.
const (
	LeftNothing Left = iota + 1
	LeftTorn
	LeftLegible
)

// String is the argument of Kill.
func (l Left) String() string {
	return scaffold.Names[Left]{"", "nothing", "torn", "legible"}.Of(l)
}

// Fate is what power loss makes of an unsynced batch.
type Fate uint8

// The fates of JournalBoot!Fates: on the disk, not there, there in part.
const (
	Kept Fate = iota + 1
	Lost
	Torn
)

// String is the fate as the module writes it.
func (f Fate) String() string { return scaffold.Names[Fate]{"", "kept", "lost", "torn"}.Of(f) }

// Action is one labelled step: an action with its parameters. Fields that an
// action has no use for are zero, so that equal steps are equal values.
type Action struct {
	Kind ActionKind
	// Number is the op, view, sequence, slot or file that the action is about.
	Number uint8
	// To is the slot that a misdirected write went to.
	To uint8
	// Log is the log adopted (Adopt).
	Log Log
	// Left is the argument of Kill.
	Left Left
	// Slots is the number of fates; Fate is that of each slot (PowerLoss).
	Slots uint8
	Fate  [SlotsMax]Fate
	// Files has bit k set if superblock file k+1 reached the disk (PowerLoss).
	Files uint8
	// Legible: the index of the torn batches verifies. Snapshot: it reached the disk.
	Legible, Snapshot bool
}

// Name returns the action's name without parameters.
func (a Action) Name() string { return a.Kind.String() }

// arguments returns the arguments, as canonical text, as TLA+ and as part of an
// identifier. All are nil where the action has none.
func (a Action) arguments() (canonical, tla, word []string) {
	number := strconv.Itoa(int(a.Number))
	switch a.Kind { //nolint:exhaustive // the others have no argument
	case RepairPrepare, TakeSnapshot, Release, Rot,
		DamageSuperblock, Erase:
		return []string{number}, []string{number}, []string{number}
	case Misdirect:
		both := []string{number, strconv.Itoa(int(a.To))}
		return both, both, both
	case Adopt:
		headers := headersText(a.Log, "")
		if a.Log == 0 {
			headers = "none"
		}
		return []string{number, canonicalJournalLog(a.Log)},
			[]string{number, "<<" + headersText(a.Log, ", ") + ">>"}, []string{number, headers}
	case Kill:
		quoted := strconv.Quote(a.Left.String())
		return []string{quoted}, []string{quoted}, []string{a.Left.String()}
	case PowerLoss:
		return a.powerLossArguments()
	default:
		return nil, nil, nil
	}
}

func tlaBool(b bool) string { return strings.ToUpper(strconv.FormatBool(b)) }

func (a Action) powerLossArguments() (canonical, tla, word []string) {
	fates, letters := make([]string, a.Slots), make([]byte, a.Slots)
	for p := range fates {
		fates[p] = strconv.Quote(a.Fate[p].String())
		letters[p] = a.Fate[p].String()[0]
	}
	fate := scaffold.Indexed(1, int(a.Slots), func(p int) string { return fates[p] })
	files := scaffold.Bits(uint16(a.Files) << 1)
	return []string{fate, scaffold.Bool(a.Legible), files, scaffold.Bool(a.Snapshot)},
		[]string{"<<" + strings.Join(fates, ", ") + ">>", tlaBool(a.Legible), files, tlaBool(a.Snapshot)},
		[]string{
			string(letters), scaffold.Bool(a.Legible), strconv.Itoa(int(a.Files)),
			scaffold.Bool(a.Snapshot),
		}
}

// String returns the label: the name and its arguments as canonical text, as in
// PowerLoss([1:"kept",2:"torn"],F,{1},T). The first says what became of the batch in
// each slot, then whether torn ones are legible, which superblock files and whether
// the snapshot reached the disk.
func (a Action) String() string {
	canonical, _, _ := a.arguments()
	return scaffold.Label(a.Name(), canonical...)
}

// call returns the TLA+ text of the action.
func (a Action) call() scaffold.ActionCall {
	_, tla, word := a.arguments()
	return scaffold.CallWith(a.Name(), a.String(), tla, word)
}

// Actions returns every action that the module can take under c, each with all
// its parameters, in the order of Journal!Next.
//
// A configuration that Validate refuses is the caller's bug and panics.
func Actions(c Config) []scaffold.ActionCall {
	j := newJournal(c)
	var calls []scaffold.ActionCall
	add := func(a Action) { calls = append(calls, a.call()) }
	for _, kind := range ActionKinds() {
		switch kind { //nolint:exhaustive // the others have no argument
		case RepairPrepare, TakeSnapshot:
			addNumbers(add, kind, c.MaxOp)
		case Release, Erase:
			addNumbers(add, kind, c.MaxBatch)
		case Rot:
			addNumbers(add, kind, c.Slots)
		case Misdirect:
			for p := range c.Slots {
				for q := range c.Slots {
					add(Action{Kind: kind, Number: uint8(p) + 1, To: uint8(q) + 1})
				}
			}
		case DamageSuperblock:
			addNumbers(add, kind, 2)
		case Adopt:
			for v := range c.MaxView + 1 {
				eachJournalLog(c.MaxOp, c.MaxView+2, func(l Log) {
					add(Action{Kind: kind, Number: uint8(v), Log: l})
				})
			}
		case Kill:
			add(Action{Kind: kind, Left: LeftNothing})
			for _, left := range j.remains() {
				add(Action{Kind: kind, Left: left})
			}
		case PowerLoss:
			j.addPowerLosses(add)
		default:
			add(Action{Kind: kind})
		}
	}
	return calls
}

func addNumbers(add func(Action), kind ActionKind, to int) {
	for _, n := range scaffold.Range(1, to) {
		add(Action{Kind: kind, Number: n})
	}
}

// addPowerLosses adds every PowerLoss but those that nothing can bring about: a legible
// batch without an index at both ends or without a torn one, and a snapshot where none
// is taken.
func (j *journal) addPowerLosses(add func(Action)) {
	choices := 1
	for range j.Slots {
		choices *= 3
	}
	for choice := range choices {
		a := Action{Kind: PowerLoss, Slots: uint8(j.Slots)}
		torn := false
		for p, rest := 0, choice; p < j.Slots; p, rest = p+1, rest/3 {
			a.Fate[p] = Kept + Fate(rest%3)
			torn = torn || a.Fate[p] == Torn
		}
		for variant := range uint8(16) {
			a.Files = variant & 3
			a.Snapshot, a.Legible = variant&4 != 0, variant&8 != 0
			if a.Snapshot && !j.Checkpoints || a.Legible && !(j.Twin && torn) {
				continue
			}
			add(a)
		}
	}
}
