package tlccover

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
)

// Report is one printout of the coverage. It has the actions in TLC's order.
type Report []*Action

// Action is a part of the next-state relation that TLC counts by itself. TLC splits the relation at
// disjunctions and at quantifiers over constant sets, and nowhere else.
type Action struct {
	Name string
	// Branch is the place of the part, unless it is the whole definition of Name.
	Branch *sany.Place
	// Distinct counts the states that the action reached first, and Steps all its steps.
	Distinct, Steps int
	// Counts has expressions of the action and of what it calls, in the order of a walk. An
	// assignment counts the steps that it was a part of. One entry may stand for a whole subtree.
	Counts []Count
}

func contains(p, q sany.Place) bool {
	return p.Module == q.Module &&
		(p.Line < q.Line || p.Line == q.Line && p.Column <= q.Column) &&
		(p.LastLine > q.LastLine || p.LastLine == q.LastLine && p.LastColumn >= q.LastColumn)
}

// Count is TLC's count for one expression.
type Count struct {
	sany.Place
	N int
}

const span = `line (\d+), col (\d+) to line (\d+), col (\d+) of module (\w+)`

var (
	actionLine = regexp.MustCompile(`^<(\S+) ` + span + `(?: \(([\d ]+)\))?>: ([\d,]+):([\d,]+)$`)
	countLine  = regexp.MustCompile(`^\|*` + span + `: ([\d,]+)`)
)

// ReadAction reads a line such as "<Dead line 5, col 1 to line 5, col 7 of module M>: 0:0". It
// returns nil for any other line.
func ReadAction(line string) *Action {
	match := actionLine.FindStringSubmatch(strings.TrimSpace(line))
	if match == nil {
		return nil
	}
	a := &Action{Name: match[1], Distinct: number(match[8]), Steps: number(match[9])}
	if bounds := strings.Fields(match[7]); len(bounds) == 4 {
		a.Branch = new(placeIn(match[6], bounds))
	}
	return a
}

// ReadCount adds a line such as "|line 5, col 9 to line 5, col 16 of module M: 8" to the action.
func (a *Action) ReadCount(line string) {
	if match := countLine.FindStringSubmatch(strings.TrimSpace(line)); match != nil {
		a.Counts = append(a.Counts, Count{placeIn(match[5], match[1:]), number(match[6])})
	}
}

func placeIn(module string, bounds []string) sany.Place {
	return sany.Place{Module: module, Span: sany.Span{
		Line: number(bounds[0]), Column: number(bounds[1]),
		LastLine: number(bounds[2]), LastColumn: number(bounds[3]),
	}}
}

func number(digits string) int {
	n, _ := strconv.Atoi(strings.ReplaceAll(digits, ",", "")) // The pattern has matched digits.
	return n
}
