package suggest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/agnivade/levenshtein"
)

const (
	nearestMax = 3  // Names that a hint picks from a long list.
	listMax    = 5  // A hint gives a list of up to this many names whole.
	nameMax    = 80 // Characters of an unknown name that are compared and printed.
)

// Pick returns the known spelling of name. Letter case and the difference between "-" and "_"
// do not matter. kind is the noun for the error: unknown cfg "x", did you mean a, b or c?
func Pick[S ~string](kind, name string, names []S) (S, error) {
	if slices.Contains(names, S(name)) {
		return S(name), nil
	}
	for _, known := range names {
		if fold(string(known)) == fold(name) {
			return known, nil
		}
	}
	return "", fmt.Errorf("unknown %s %.*q, %s", kind, nameMax, name, Hint(name, names))
}

// Hint is "expected a, b or c" for a short list, else a question with the three nearest names.
func Hint[S ~string](name string, names []S) string {
	if len(names) <= listMax {
		return "expected " + or(names)
	}
	return "did you mean " + or(byDistance(name, names)[:nearestMax]) + "?"
}

// Nearest returns the one of some names that is most like name. There must be at least one.
func Nearest(name string, names []string) string { return byDistance(name, names)[0] }

func byDistance[S ~string](name string, names []S) []S {
	name = fold(fmt.Sprintf("%.*s", nameMax, name))
	distance := map[S]float64{}
	for _, known := range names {
		folded := fold(string(known))
		distance[known] = float64(levenshtein.ComputeDistance(name, folded)) /
			float64(max(len(name), len(folded)))
		if strings.Contains(folded, name) { // People often remember a part of a long name.
			distance[known]--
		}
	}
	sorted := slices.Clone(names)
	slices.SortStableFunc(sorted, func(a, b S) int { return cmp.Compare(distance[a], distance[b]) })
	return sorted
}

func fold(name string) string {
	return strings.ReplaceAll(strings.ToLower(strings.TrimSpace(name)), "-", "_")
}

func or[S ~string](names []S) string {
	text := "none"
	for i, name := range names {
		switch i {
		case 0:
			text = string(name)
		case len(names) - 1:
			text += " or " + string(name)
		default:
			text += ", " + string(name)
		}
	}
	return text
}
