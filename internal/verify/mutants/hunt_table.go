package mutants

import (
	"cmp"
	_ "embed" // For the text above the table.
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// SwarmFile is the table of the mutants that simulators run, relative to the root of the tree,
// with slashes.
const SwarmFile = Folder + "/SWARM.md"

// swarmHead stands above the table.
//
//go:embed swarm_head.txt
var swarmHead string

var swarmColumns = []string{
	"mutant", "rules", "concerns", "what it breaks", "simulator", "seeds", "failed check",
}

// Hunted are the patches whose code a simulator runs.
func Hunted(patches []Patch) []Patch {
	return slices.DeleteFunc(slices.Clone(patches), func(p Patch) bool { return p.Simulators() == "" })
}

// SwarmTable returns the text of the table. hunted has the result of each mutant, by name.
func SwarmTable(patches []Patch, hunted map[string]Seeds) string {
	var b, rows strings.Builder
	row := beginTable(&rows, swarmColumns)
	var found, survived, open int
	for _, p := range Hunted(patches) {
		seeds, how := "-", "not searched"
		simulator := strings.ReplaceAll(p.Simulators(), ",", " ")
		switch s, known := hunted[p.Name]; {
		case !known:
			open++
		case s.Failure != "":
			found++
			seeds = within + strconv.FormatUint(s.Seed, 10)
			how, simulator = short(s.Failure), s.Simulator
		default:
			survived++
			seeds, how = noneOf+strconv.FormatUint(s.Ran, 10), "-"
		}
		row([]string{
			p.link(), strings.Join(p.Rules, " "),
			concernsCell(p), escape(p.Breaks), simulator, seeds, escape(how),
		})
	}
	b.WriteString(swarmHead)
	fmt.Fprintf(&b, "%d mutants: %d found, %d not found by the seeds given, %d not searched.\n\n",
		len(Hunted(patches)), found, survived, open)
	concerned := lists.Count(Hunted(patches), func(p Patch) bool { return len(p.Concerns()) > 0 })
	fmt.Fprintf(&b, "%d of them concern liveness, storage or recovery; %d of these are open: not "+
		"found within %d seeds.\n\n", concerned,
		len(Open(patches, hunted)), swarmSeedsMax)
	b.WriteString(rows.String())
	return b.String()
}

// concernsCell says what a mutant is about.
func concernsCell(p Patch) string {
	return cmp.Or(lists.Join(p.Concerns(), " ", func(c Concern) string { return string(c) }), "-")
}

// These stand before a number of seeds that did not find a mutant, or that found it.
const noneOf, within = "none of ", "within "

// short returns the name of the failed check, with which a failure's text begins.
func short(text string) string {
	const lengthMax = 40
	text, _, _ = strings.Cut(strings.Join(strings.Fields(text), " "), ":")
	text, _, _ = strings.Cut(text, " at tick")
	return strings.TrimRight(fmt.Sprintf("%.*s", lengthMax, text), ", ")
}

// ReadSwarm returns what became of which mutants, as a table says.
//
// Errors: a row whose seeds are neither a dash nor a number, alone or after "within" or "none of".
func ReadSwarm(table string) (map[string]Seeds, error) {
	hunted := map[string]Seeds{}
	for line := range strings.Lines(table) {
		rest, isRow := strings.CutPrefix(strings.TrimSpace(line), "| [")
		if !isRow {
			continue
		}
		name, _, _ := strings.Cut(rest, "]")
		cells := strings.Split(strings.TrimSuffix(rest, " |"), " | ")
		n := len(cells)
		if n != len(swarmColumns) {
			return nil, fmt.Errorf("table of the swarm: %s has %d cells, expected %d", name, n,
				len(swarmColumns))
		}
		number, survived := strings.CutPrefix(cells[n-2], noneOf)
		if number == "-" {
			continue
		}
		seeds, err := strconv.ParseUint(strings.TrimPrefix(number, within), 10, 64)
		if err != nil {
			return nil, fmt.Errorf("table of the swarm: %s needs %q seeds, expected a number, "+
				"%qa number or a dash", name, cells[n-2], noneOf)
		}
		hunted[name] = Seeds{Ran: seeds}
		if !survived {
			hunted[name] = Seeds{
				Ran: seeds, Seed: seeds, Simulator: cells[n-3],
				Failure: strings.ReplaceAll(cells[n-1], `\|`, "|"),
			}
		}
	}
	return hunted, nil
}
