package vsrtest

import (
	"embed"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"
)

// The built-in scenarios must fit replicas with the parts of docs/vsr/handlers-optional.md.
// With the pre-vote, a primary does not help to end its own view. So each election includes two
// backups or a replica from a later view, or follows the move leave. A restarted replica may send
// nothing before a tick, so ticks follow each restart.

//go:embed scenarios
var scenarioFiles embed.FS

const (
	// seedFolder has the scenarios with which the directed runs begin. The numbers in the names of its
	// files give their order, on which the run of each seed depends.
	seedFolder = "seeds"
	// transferFolder has those that follow the seeds, and reportFolder those that only users play.
	transferFolder, reportFolder = "transfers", "reports"
)

var builtInByFolder = sync.OnceValue(func() map[string][]Scenario {
	all := map[string][]Scenario{}
	files, _ := fs.Glob(scenarioFiles, "scenarios/*/*.txt") // The pattern is well formed.
	for _, file := range files {
		text, _ := scenarioFiles.ReadFile(file) // It is embedded.
		name := strings.TrimLeft(strings.TrimSuffix(path.Base(file), ".txt"), "0123456789-")
		s, err := ParseScenario(name, string(text))
		if err != nil {
			panic(err)
		}
		folder := path.Base(path.Dir(file))
		all[folder] = append(all[folder], s)
	}
	return all
})

func builtIn(folder string) []Scenario { return builtInByFolder()[folder] }

// BuiltInScenarios returns the scenarios that come with the package. The comment at the beginning
// of each text says what it is about, and names its source.
func BuiltInScenarios() []Scenario {
	return slices.Concat(builtIn(seedFolder), builtIn(transferFolder), builtIn(reportFolder))
}

// scripts returns the scenarios for directed runs whose restarts and damage the run's failure model
// allows.
func (c *cluster) scripts() []Scenario {
	isRefused := func(m move) bool { return m.verb() == verbDamage && !c.mayLose(m.words[1]) }
	return slices.DeleteFunc(slices.Clone(builtIn(seedFolder)), func(s Scenario) bool {
		return !s.allows(c.schedule.Recovery) || slices.ContainsFunc(s.moves, isRefused)
	})
}
