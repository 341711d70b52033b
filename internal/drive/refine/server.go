package refine

import (
	"github.com/viewstamp/viewstamp/internal/judge/corecheck"
	"github.com/viewstamp/viewstamp/traces"
)

// VSR.tla lacks some of the server's features, so a search against it must switch those off. With
// Bounds.Server the cores have the server's options, and each step is validated against Core.tla,
// as a recorded trace is.

// serverCfgs are the searches in the server's configuration.
func serverCfgs() []Cfg {
	return []Cfg{
		{
			Name: "core-server-101", Verify: true,
			Bounds: Bounds{Server: true, Replicas: 3, Requests: 1, Crashes: 1, Checkpoints: 1, Suffix: 1},
		},
		{
			Name: "core-server-walks", Verify: true, Walks: 100, Steps: 1000,
			Bounds: Bounds{
				Server: true, Replicas: 3, Requests: 8, Views: 6, Crashes: 4, Wipes: 1, Checkpoints: 4,
				Chunks: 2, Suffix: 1, Seals: true,
			},
		},
		{
			Name: "core-server-110", Verify: true,
			Bounds: Bounds{Server: true, Replicas: 3, Requests: 1, Views: 1, Checkpoints: 1, Suffix: 1},
		},
		{
			Name: "core-server-seals", Verify: true,
			Bounds: Bounds{Server: true, Seals: true, Replicas: 3, Requests: 1, Views: 1},
		},
		{
			Name: "core-server-seals-unreduced", Verify: true,
			Bounds: Bounds{Server: true, Seals: true, Replicas: 2, Views: 1, Crashes: 1, Full: true},
		},
	}
}

// firstCoreBelief returns the state of Core.tla after the first boots.
func (s *system) firstCoreBelief(boots []traces.Event) *belief {
	b := &belief{core: corecheck.New(s.bounds.Replicas)}
	return s.internBelief(s.validated(b, boots))
}

// validated returns the belief after some events, which Core.tla must allow.
func (s *system) validated(b *belief, events []traces.Event) *belief {
	setting := corecheck.Setting{Seals: s.bounds.Seals, AllSeal: s.bounds.Seals, Abstention: true}
	next := &belief{core: b.core.Clone(), after: map[*outcome]*belief{}}
	for i := range events {
		why := next.core.CheckSetting(&events[i], setting)
		if why == "" {
			why = next.core.Add(&events[i])
		}
		if why != "" {
			next.broken = "no step of Core.tla: " + traces.Describe(events[i]) + ": " + why
			break
		}
	}
	return next
}
