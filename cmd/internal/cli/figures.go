package cli

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// figureOrder is the order of figures in a row; others follow by name. The keys of internal/check
// are spelled out, because an import would link every model into every command.
var figureOrder = []string{
	"distinct", "transitions", "depth",
	runner.FigureCounterexample,
	"sometimes_hit", "actions_covered", "mutants_caught",
	runner.FigureHistories, runner.FigureTraces, runner.FigureScenarios, runner.FigureTwins,
	runner.FigureSeeds, runner.FigureEvents, runner.FigureStutters, runner.FigureFollowed,
	runner.FigureRefused, runner.FigureRejected, runner.FigureEquivalent, runner.FigureTicks,
	runner.FigureOperations,
}

// parts are the figures that are shown as "12/13 goals", with their totals.
var parts = map[string]struct{ total, words string }{
	"sometimes_hit":   {"sometimes_total", "goals"},
	"actions_covered": {"actions_total", "actions"},
	"mutants_caught":  {"mutants", "mutants caught"},
}

// Figures are what a check counted, for people.
func Figures(f runner.Figures) string {
	keys := lists.Unique(slices.Concat(figureOrder, slices.Sorted(maps.Keys(f))))
	var words []string
	for _, key := range keys {
		value, present := f[key]
		part, isPart := parts[key]
		switch {
		case !present || isTotal(key, f):
		case isPart:
			words = append(words, fmt.Sprintf("%s/%s %s", Number(value), Number(f[part.total]),
				part.words))
		case key == "depth", key == runner.FigureCounterexample:
			words = append(words, key+" "+Number(value))
		case key == "distinct":
			words = append(words, counted(value, "states"))
		case key == "states_without_a_successor":
			words = append(words, counted(value, "states")+" without a successor")
		case key == runner.FigureTwins:
			words = append(words, counted(value, "negative controls"))
		case key == "ratio":
			words = append(words, fmt.Sprintf("ratio %.1f", value))
		case key == "go_states_per_cpu_second":
			words = append(words, "Go "+Number(value)+" states/CPU-s")
		case key == "tlc_states_per_cpu_second":
			words = append(words, "TLC "+Number(value)+" states/CPU-s")
		case key == "states_per_cpu_second":
			words = append(words, Number(value)+" states/CPU-s")
		case strings.Contains(key, "/"): // It ends in a name, such as "progress", and not in a plural.
			words = append(words, Number(value)+" "+key)
		case value != math.Trunc(value):
			words = append(words, fmt.Sprintf("%.2f %s", value, strings.ReplaceAll(key, "_", " ")))
		default:
			words = append(words, counted(value, strings.ReplaceAll(key, "_", " ")))
		}
	}
	return strings.Join(words, ", ")
}

// counted writes a number with its noun, which is given in the plural.
func counted(value float64, plural string) string {
	if value == 1 {
		for _, ending := range [][2]string{{"ies", "y"}, {"shes", "sh"}, {"ches", "ch"}, {"s", ""}} {
			if stem, ok := strings.CutSuffix(plural, ending[0]); ok {
				return "1 " + stem + ending[1]
			}
		}
	}
	return Number(value) + " " + plural
}

// isTotal reports whether a figure is shown as the total of another one.
func isTotal(key string, f runner.Figures) bool {
	for part, of := range parts { // One at most: the order leaves no mark.
		if _, present := f[part]; present && of.total == key {
			return true
		}
	}
	return false
}

// Number writes a figure with commas between the thousands.
func Number(value float64) string {
	digits := strconv.FormatFloat(value, 'f', 0, 64)
	for i := len(digits) - 3; i > 0 && digits[i-1] != '-'; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return digits
}
