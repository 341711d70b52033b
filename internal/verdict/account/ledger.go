package account

import (
	"fmt"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Status is what became of a part.
type Status string

const (
	// Unchecked is the status of a new part. It makes a pass undecided.
	Unchecked Status = "unchecked"
	// Checked says that the verdict covers the part.
	Checked Status = "checked"
	// Excused says that the part was not checked, and that it claims nothing about this verdict.
	Excused Status = "excused"
	// Assumed says that the verdict holds only if the part does.
	Assumed Status = "assumed"
)

// Part is one thing that the user supplied.
type Part struct {
	// Kind is a noun such as "theorem" or "field", or a keyword of a cfg.
	Kind string `json:"kind"`
	// Name tells the part from others of its kind. It may be empty.
	Name string `json:"name,omitempty"`
	// Where is the file and the line of its first occurrence. It may be empty.
	Where string `json:"where,omitempty"`
	// Count is the number of occurrences of a part that [Ledger.Tally] counts, and otherwise 0.
	Count  int    `json:"count,omitempty"`
	Status Status `json:"status"`
	// Reason says why the status is not [Checked].
	Reason string `json:"reason,omitempty"`

	// isSuspect is set by [Part.Suspect].
	isSuspect bool
	// isInvalidating is set by [Part.Invalidate].
	isInvalidating bool
}

// Check records that the verdict covers the part.
func (p *Part) Check() { p.Status, p.Reason = Checked, "" }

// Leave records why the part stays unchecked. The reason should end with a remedy.
func (p *Part) Leave(reason string) { p.Status, p.Reason = Unchecked, reason }

// Excuse records why a pass is possible without a check of the part.
func (p *Part) Excuse(reason string) { p.Status, p.Reason, p.isSuspect = Excused, reason, false }

// Assume records that the verdict rests on the part.
func (p *Part) Assume(reason string) { p.Status, p.Reason = Assumed, reason }

// Suspect excuses a part that may hide a mistake. [Ledger.Tighten] withdraws the excuse.
func (p *Part) Suspect(reason string) {
	p.Excuse(reason)
	p.isSuspect = true
}

// Invalidate records that the checker has answered another question because of the part, as when a
// misspelt name drops a bound. A failure is then as undecided as a pass.
func (p *Part) Invalidate(reason string) {
	p.Leave(reason)
	p.isInvalidating = true
}

// nameMax is the number of characters of a name that a report shows.
const nameMax = 80

// label returns the part without its kind, as in "Inv (M.tla:7)" or "pid (12)".
func (p *Part) label() string {
	name := fmt.Sprintf("%.*s", nameMax, p.Name)
	switch {
	case p.Count > 0:
		name += fmt.Sprintf(" (%d)", p.Count)
	case p.Where != "":
		name += " (" + p.Where + ")"
	}
	return strings.Join(strings.Fields(name), " ") // A name from a log may have line breaks.
}

// Ledger lists the parts of one question. The zero value is empty.
type Ledger struct {
	// Parts is in the order of entry.
	Parts []*Part
	// tallies has the parts that Tally counts, by their value without place and count.
	tallies map[Part]*Part
}

// Enter adds an unchecked part. The caller then records what becomes of it.
func (l *Ledger) Enter(kind, name, where string) *Part {
	p := &Part{Kind: kind, Name: name, Where: where}
	p.Leave("the checker does not know this form")
	l.Parts = append(l.Parts, p)
	return p
}

// Tally counts a part that may occur on many lines, such as a field of a log. Parts that differ
// only in place and count become one. A count of 0 stands for 1.
func (l *Ledger) Tally(p Part) {
	key := p
	key.Where, key.Count = "", 0
	if l.tallies == nil {
		l.tallies = map[Part]*Part{}
	}
	if l.tallies[key] == nil {
		first := key
		first.Where = p.Where
		l.tallies[key], l.Parts = &first, append(l.Parts, &first)
	}
	l.tallies[key].Count += max(p.Count, 1)
}

// Add enters copies of the parts of another ledger.
func (l *Ledger) Add(other Ledger) {
	for _, p := range other.Parts {
		if p.Count > 0 {
			l.Tally(*p)
		} else {
			l.Parts = append(l.Parts, new(*p))
		}
	}
}

// Objection says why the question cannot pass. It is empty if no part is unchecked.
func (l *Ledger) Objection() string {
	for _, p := range l.Parts {
		if p.Status != Checked && p.Status != Excused && p.Status != Assumed {
			return p.objection()
		}
	}
	return ""
}

// ObjectionToFailure says why the question cannot fail either. It is usually empty.
func (l *Ledger) ObjectionToFailure() string {
	for _, p := range l.Parts {
		if p.isInvalidating && p.Status == Unchecked {
			return p.objection()
		}
	}
	return ""
}

func (p *Part) objection() string {
	return fmt.Sprintf("%s %s was not checked: %s", p.Kind, p.label(), p.Reason)
}

// Tighten makes each suspect part unchecked, as --strict demands.
func (l *Ledger) Tighten() {
	for _, p := range l.Parts {
		if p.isSuspect {
			p.Status = Unchecked
		}
	}
}

// namesMax is the number of parts that one line of a report names.
const namesMax = 12

// KindAction is the kind of a spec's actions. A report names all of those, since they are few.
const KindAction = "action"

// Lines returns a line for each group of parts that were not checked for the same reason.
func (l *Ledger) Lines() (lines []string) {
	group := func(p *Part) Part { return Part{Kind: p.Kind, Status: p.Status, Reason: p.Reason} }
	for _, first := range lists.Distinct(l.Parts, group) {
		if first.Status == Checked {
			continue
		}
		same := lists.Filter(l.Parts, func(p *Part) bool { return group(p) == group(first) })
		same = lists.Distinct(same, (*Part).label) // Several runs share one cfg.
		shown := min(len(same), namesMax)
		if first.Kind == KindAction {
			shown = len(same)
		}
		names := lists.Join(same[:shown], ", ", (*Part).label)
		if len(same) > shown {
			names += fmt.Sprintf(" and %d more", len(same)-shown)
		}
		verb := "not checked"
		if first.Status == Assumed {
			verb = "assumed"
		}
		lines = append(lines, fmt.Sprintf("%s: %s %s: %s", verb, first.Kind, names, first.Reason))
	}
	return lines
}
