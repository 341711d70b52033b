package explain

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/term"
)

// shownStates returns the states, each with the fields that its alias adds. A field that has the
// name of a variable x, but not always its value, is called "x (alias)".
func (r Run) shownStates() []*term.Term {
	differs := map[string]bool{}
	for i, alias := range r.Aliases {
		for k, name := range alias.Keys {
			if r.States[i].At(name).String() != alias.Parts[k].Text {
				differs[name.Text] = true
			}
		}
	}
	shown := slices.Clone(r.States)
	for i, alias := range r.Aliases {
		names, values := slices.Clone(shown[i].Keys), slices.Clone(shown[i].Parts)
		for k, name := range alias.Keys {
			if !differs[name.Text] {
				continue
			}
			if shown[i].At(name) != nil {
				name = term.NewString(name.Name() + " (alias)")
			}
			names, values = append(names, name), append(values, alias.Parts[k])
		}
		shown[i] = term.NewFunction(names, values)
	}
	return shown
}
