package check

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/viewstamp/viewstamp/internal/check/coresearch"
	"github.com/viewstamp/viewstamp/internal/judge/corerun"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/util/boxed"
	"github.com/viewstamp/viewstamp/model/explore"
)

// parsedRuns returns the steps of each run of CoreRuns.tla.
var parsedRuns = sync.OnceValues(func() (map[string][]coresearch.Action, error) {
	return coresearch.ParseRuns(string(spec.Files()["CoreRuns.tla"]))
})

// CoreRuns returns the runs of CoreRuns.tla, for the project's own packages. A run that shows a
// mutant has the constants of that mutant's cfg, and any other those of the first cfg that follows
// it. A run with the name of a mutant is left out if no cfg of that mutant follows it.
// A mutant without such a run has the counterexample that a search of its cfg finds.
//
// Errors: the manifest, a cfg or the module cannot be read.
func CoreRuns() ([]corerun.Run, error) {
	manifest, err := spec.Read()
	if err != nil {
		return nil, fmt.Errorf("list the runs of Core: %w", err)
	}
	cfgs := func(clean bool) []spec.Cfg {
		return manifest.Select(func(c spec.Cfg) bool {
			return c.Module == "CoreReplay" && c.IsClean() == clean
		})
	}
	var runs []corerun.Run
	done := map[string]bool{}
	for _, cfg := range slices.Concat(cfgs(false), cfgs(true)) {
		config, err := coreReplayConfig(cfg)
		if err != nil {
			return nil, fmt.Errorf("list the runs of Core: %w", err)
		}
		for _, name := range config.Followed {
			if !done[name] || !cfg.IsClean() {
				runs = append(runs, config.Run(name))
			}
			done[name] = true
		}
		done[strings.TrimPrefix(cfg.Mutant, "core_")] = true
	}
	for _, cfg := range manifest.Select(func(c spec.Cfg) bool { return c.Module == "Core" }) {
		if name := strings.TrimPrefix(cfg.Mutant, "core_"); name != "" && !done[name] {
			config, err := coreConfig(cfg)
			if err != nil {
				return nil, fmt.Errorf("list the runs of Core: %w", err)
			}
			runs, done[name] = append(runs, config.Counterexample()), true
		}
	}
	return runs, nil
}

func keepCorePath(s *boxedSubject, config coresearch.Config) {
	s.keep = func(c *Counterexample, path []explore.Step[any, boxed.Action]) {
		c.keepCore(config.Path(unboxPath[coresearch.State, coresearch.Action](path)))
	}
}

func keepReplayPath(s *boxedSubject, config coresearch.ReplayConfig) {
	s.keep = func(c *Counterexample, path []explore.Step[any, boxed.Action]) {
		c.keepCore(config.Path(unboxPath[coresearch.ReplayState, coresearch.Action](path)))
	}
}

// keepCore stores the path of a counterexample, and gives its diagram the messages of that path.
func (c *Counterexample) keepCore(path corerun.Path) {
	c.Core = &path
	writeOthers := c.write
	c.write = func(w io.Writer, f Format, module string) error {
		if f == FormatMermaid {
			return writeCoreDiagram(w, path)
		}
		return writeOthers(w, f, module)
	}
}

// writeCoreDiagram draws each step as the messages that it uses, and then as a note.
func writeCoreDiagram(w io.Writer, path corerun.Path) error {
	numbered := []explore.Step[int, coresearch.Action]{{}}
	for i, taken := range path.Steps {
		numbered = append(numbered, explore.Step[int, coresearch.Action]{
			State: i + 1, Action: coresearch.Action{Kind: taken.Kind, Replica: taken.Replica},
		})
	}
	messages := path.Messages()
	arrows := func(_ int, step explore.Step[int, coresearch.Action]) (all []explore.Arrow) {
		for _, m := range messages {
			if cmp.Or(m.Received, m.Sent) == step.State {
				all = append(all, explore.Arrow{From: laneOf(m.From), To: laneOf(m.To), Text: m.Text})
			}
		}
		note := explore.Arrow{From: laneOf(step.Action.Replica), Text: step.Action.String()}
		if step.State == path.Objected() {
			note.Text += ", which only the mutant allows"
		}
		return append(all, note)
	}
	return explore.WriteMermaid(w, participants("Core", numbered, arrows), numbered, arrows)
}

func laneOf(replica int) string {
	if replica == corerun.Client {
		return "client"
	}
	return fmt.Sprintf("r%d", replica)
}

// coreRemarks returns what a story adds to a step of Core: the messages that it uses, and why only
// the mutant takes it. The initial state has the number 0.
func coreRemarks(path *corerun.Path, number int) (lines []string) {
	if path == nil || number == 0 {
		return nil
	}
	for _, m := range path.Messages() {
		if m.Received == number && m.From != corerun.Client {
			lines = append(lines, fmt.Sprintf("from r%d, step %d: %s", m.From, m.Sent+1, m.Text))
		}
	}
	if number == path.Objected() {
		lines = append(lines, "ONLY THE MUTANT TAKES THIS STEP: "+path.Steps[number-1].Objection)
	}
	return lines
}
