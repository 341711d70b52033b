package checkcmd

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
)

// resolveNames replaces --cfg and --bug by their spelling in the manifest.
func (f *checkFlags) resolveNames(manifest *spec.Manifest) (err error) {
	kind, names := "mutant", []string(nil)
	if f.cfg == "" {
		mutated := manifest.Select(func(c spec.Cfg) bool { return c.Mutant != "" })
		names = lists.Unique(lists.Map(mutated, func(c spec.Cfg) string { return c.Mutant }))
	} else {
		cfg, err := manifest.Lookup(f.cfg)
		if err != nil {
			return err
		}
		mutants, err := spec.Mutants(cfg.Module)
		if err != nil {
			return err
		}
		f.cfg, kind = cfg.Name, cfg.Module+" mutant"
		names = lists.Map(mutants, func(m spec.Mutant) string { return m.Name })
	}
	if f.bug != "" {
		f.bug, err = suggest.Pick(kind, cmp.Or(mutantOfIncident(manifest, f.bug, names), f.bug), names)
	}
	return err
}

// mutantOfIncident returns which of some mutants reproduces a public bug, such as iggy#4294 or just
// 4294, or "" if none does. It prefers a mutant of Core, which real hosts play.
func mutantOfIncident(manifest *spec.Manifest, incident string, among []string) string {
	cfgs := manifest.Select(func(c spec.Cfg) bool {
		_, number, _ := strings.Cut(c.Seed, "#")
		isNamed := strings.EqualFold(c.Seed, incident) ||
			number != "" && number == strings.TrimPrefix(incident, "#")
		return isNamed && slices.Contains(among, c.Mutant)
	})
	if len(cfgs) == 0 {
		return ""
	}
	ofCore := slices.IndexFunc(cfgs, func(c spec.Cfg) bool {
		return spec.ModuleOfMutants(c.Module) == spec.ModuleOfMutants("Core")
	})
	return cfgs[max(ofCore, 0)].Mutant
}

// cfgsOfMutant splits the cfgs of a mutant into the first of each module and the others.
func cfgsOfMutant(manifest *spec.Manifest, bug string) (told, others []string) {
	var modules []string
	cfgs := manifest.Select(func(c spec.Cfg) bool { return c.Mutant == bug })
	inGo := slices.ContainsFunc(cfgs, hasModel) // One engine runs all that are told.
	for _, cfg := range cfgs {
		module := spec.ModuleOfMutants(cfg.Module)
		if slices.Contains(modules, module) || hasModel(cfg) != inGo {
			others = append(others, cfg.Name)
		} else {
			told, modules = append(told, cfg.Name), append(modules, module)
		}
	}
	return told, others
}

// sayOthers names on stderr the cfgs of a mutant whose counterexamples are not shown.
func (t *tool) sayOthers(f checkFlags) {
	if len(f.others) > 0 && !f.json {
		fmt.Fprintf(t.Stderr, "viewstamp: showing cfg %s; use --cfg to see this mutant in %s\n",
			strings.Join(f.told, ", "), strings.Join(f.others, ", "))
	}
}

// validateTold refuses flags that do not go with the stories of a mutant, or that go with
// one story only.
func (f checkFlags) validateTold(command *cobra.Command) error {
	if f.full && len(f.told) == 0 {
		return cli.Usage(command, "--full needs --bug NAME without --cfg")
	}
	if len(f.told) > 1 && (f.exports.any() || f.limits.save != "" || f.limits.resume != "") {
		return cli.Usage(command,
			"--bug %s names a mutant of several modules, but a file holds one search; replace --bug "+
				"by --cfg with one of %s", f.bug, strings.Join(f.told, ", "))
	}
	return nil
}
