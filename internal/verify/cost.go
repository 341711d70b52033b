package verify

import (
	"math"

	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// The estimates in this file balance shards and predict the remaining time. No verdict depends
// on them. To refresh one, read the seconds of "viewstamp verify --full --verbose".

// fullCosts lists the CPU seconds of the expensive jobs at the sizes of [Full].
var fullCosts = map[string]float64{
	"adequacy/golden": 22, "claims/VSR": 21, "claims/Refinement": 4,
	"core/111": 4, "core/210": 22, "core/walks": 26, "core/transfer-200": 10,
	"core/transfer-walks": 7, "core/wipe-walks": 7, "core/server-walks": 20, "core/server-110": 33,
	"core/server-seals": 12, "replay/edges-ci-111": 5, "replay/walks": 10, "conform/recorded": 54,
	"controls/field": 3, "controls/argument": 3, "controls/drop": 4, "controls/swap": 4,
	"controls/checkpoint": 4, "controls/defects": 8, "sim/swarm": 7, "sim/nodes": 370,
	"lin/porcupine": 4, "lin/generated": 8, "lin/long": 4,
}

// mutantStates lists the mutant cfgs that search many more states than statesOf would guess.
var mutantStates = map[string]float64{
	"bug-longest_log": 733_000, "bug-headers_volatile": 170_000, "bug-ack_over_hole": 76_000,
	"bug-merge_resurrects": 41_000,
}

// statesOf estimates the distinct states that a search of the cfg visits. The manifest has no
// such count for a mutant, so the estimate grows with the length of its counterexample.
func statesOf(cfg spec.Cfg) float64 {
	if cfg.IsClean() {
		return float64(cfg.Distinct)
	}
	if states, ok := mutantStates[cfg.Name]; ok {
		return states
	}
	return min(10*math.Pow(1.75, float64(cfg.Counterexample)), 35_000)
}

// costOf estimates the CPU seconds that an engine needs for a cfg.
func costOf(cfg spec.Cfg, engine string) float64 {
	if engine == runner.EngineTLC {
		return 0.5 + statesOf(cfg)/3_500
	}
	return 0.01 + statesOf(cfg)/130_000
}

// estimate fills in the costs of the listed jobs. Smaller sizes scale them by their share of
// recorded runs, which is close enough for a progress bar.
func estimate(sections []runner.Section, sizes Sizes) {
	share := float64(sizes.Recorded) / float64(Full().Recorded)
	for _, s := range sections {
		for i, job := range s.Jobs {
			if cost, ok := fullCosts[job.Name]; ok {
				s.Jobs[i].Cost = cost * share
			}
		}
	}
}
