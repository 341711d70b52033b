package refine

import (
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/suggest"
)

// Cfg is a search with a name and a place in the tiers of spec/manifest.json.
type Cfg struct {
	Name string
	// Nightly is set for a search of many minutes, which only "make deep-cores" runs.
	Nightly bool
	// Verify is set for a search that is part of "viewstamp verify --full".
	Verify bool
	Bounds Bounds
	// Walks, if not zero, is the number of random walks that take the place of the search, and
	// Steps bounds each.
	Walks, Steps int
}

// Cfgs are the searches: those against VSR.tla, the quickest first, and those beyond.
func Cfgs() []Cfg { return slices.Concat(vsrCfgs(), transferCfgs(), serverCfgs()) }

func vsrCfgs() []Cfg {
	return []Cfg{
		{Name: "core-110", Verify: true, Bounds: Bounds{Replicas: 3, Requests: 1, Views: 1}},
		{
			Name: "core-111", Verify: true,
			Bounds: Bounds{Replicas: 3, Requests: 1, Views: 1, Crashes: 1},
		},
		{Name: "core-210", Verify: true, Bounds: Bounds{Replicas: 3, Requests: 2, Views: 1}},
		{
			Name: "core-solo-222", Verify: true, // a replica alone comes back in the next view
			Bounds: Bounds{Replicas: 1, Requests: 2, Views: 2, Crashes: 2},
		},
		{
			Name: "core-011-unreduced", Verify: true,
			Bounds: Bounds{Replicas: 3, Views: 1, Crashes: 1, Full: true},
		},
		{
			Name: "core-walks", Verify: true, Walks: 200, Steps: 1000,
			Bounds: Bounds{Replicas: 3, Requests: 12, Views: 8, Crashes: 6},
		},
		{
			Name: "core-early-111", Verify: true,
			Bounds: Bounds{Replicas: 3, Requests: 1, Views: 1, Crashes: 1, EarlyPrepare: true},
		},
		{
			Name: "core-early-walks", Verify: true, Walks: 100, Steps: 1000,
			Bounds: Bounds{Replicas: 3, Requests: 12, Views: 8, Crashes: 6, EarlyPrepare: true},
		},
		{
			Name: "core-121", Nightly: true,
			Bounds: Bounds{Replicas: 3, Requests: 1, Views: 2, Crashes: 1},
		},
		{
			Name: "core-211", Nightly: true,
			Bounds: Bounds{Replicas: 3, Requests: 2, Views: 1, Crashes: 1},
		},
		{
			Name: "core-five-110", Nightly: true,
			Bounds: Bounds{Replicas: 5, Requests: 1, Views: 1},
		},
	}
}

// Lookup returns the search of a name.
// Errors: a name that no search has; it lists the nearest ones.
func Lookup(name string) (Cfg, error) {
	var names []string
	for _, c := range Cfgs() {
		if strings.EqualFold(c.Name, name) {
			return c, nil
		}
		names = append(names, c.Name)
	}
	return Cfg{}, fmt.Errorf("unknown cfg %q, %s", name, suggest.Hint(name, names))
}
