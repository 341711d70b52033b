package guards

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// selectedPlace matches a file, perhaps with a line or a range of lines.
var selectedPlace = regexp.MustCompile(`^(?:.*[/\\])?(\w+)\.tla(?::(\d{1,9})(?:-(\d{1,9}))?)?$`)

// Select keeps only the guards of some actions and places, and no premise. A place is M.tla,
// M.tla:12 or M.tla:12-30. An action has the guards of the actions that it calls too. Select
// returns the selectors that have no guard. Without a selector, it keeps everything. ownLine
// returns the line of the user's file from which a line of a module comes.
func (f *Found) Select(
	tree *sany.Tree, selectors []string, ownLine func(module string, line int) int,
) (unmatched []string) {
	if len(selectors) == 0 {
		return nil
	}
	isSelected := map[sany.Place]bool{}
	for _, selector := range selectors {
		selected := lists.Filter(slices.Concat(f.Guards, f.Read), matcher(tree, selector, ownLine))
		if len(selected) == 0 {
			unmatched = append(unmatched, selector)
		}
		for _, guard := range selected {
			isSelected[guard.Place()] = true
		}
	}
	keep := func(guard Site) bool { return isSelected[guard.Place()] }
	f.Guards, f.Read = lists.Filter(f.Guards, keep), lists.Filter(f.Read, keep)
	f.TestsOfPC, f.Premises = nil, nil
	return unmatched
}

func matcher(tree *sany.Tree, selector string, ownLine func(string, int) int) func(Site) bool {
	if match := selectedPlace.FindStringSubmatch(selector); match != nil {
		from, _ := strconv.Atoi(match[2]) // No line gives 0.
		to, _ := strconv.Atoi(match[3])
		return func(guard Site) bool {
			first, last := guard.Lines()
			first, last = ownLine(guard.Module(), first), ownLine(guard.Module(), last)
			return guard.Module() == match[1] &&
				(match[2] == "" || from <= last && first <= max(from, to))
		}
	}
	isBelow := map[sany.Place]bool{}
	definitions := lists.Filter(tree.Entries, func(d *sany.Node) bool {
		return d.IsDefinition() && (d.Name() == selector || strings.HasSuffix(d.Name(), "!"+selector))
	})
	for _, n := range tree.Below(definitions...) {
		isBelow[n.Place()] = true
	}
	return func(guard Site) bool { return isBelow[guard.Place()] }
}
