package stepper

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/pluscal"
	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/tla/specdir"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
	"github.com/viewstamp/viewstamp/internal/util/input"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
)

// Source is how the user names a specification.
type Source struct {
	// Path is a folder of modules, or one .tla or .cfg file in such a folder.
	Path string
	// Cfg is the name or the path of a cfg. It may be empty if only one can be meant.
	Cfg string
	// Module is the root module. It may be empty if the folder shows which one the cfg belongs to.
	Module string
	// Set lists assignments to constants, such as MaxView=100.
	Set []string
	// Libraries lists further folders and jars with modules.
	Libraries []string
}

// Spec is a root module with its configuration.
type Spec struct {
	specdir.Folder
	Module string
	Config tlccfg.Config
	// Inputs names actions that [ReadOutline] takes as leaves, even if they choose among others.
	Inputs []string
	// IsShort says that the evaluator will work for less than about a minute. Java's optimizing
	// compiler then costs more than it saves.
	IsShort bool
	// IsForSurvey prepares the evaluator for [Stepper.Survey], and for nothing else. It keeps the
	// SYMMETRY and the VIEW of the cfg.
	IsForSurvey bool
}

// Load reads the files of a specification.
func (s Source) Load() (*Spec, error) {
	at, err := specdir.Locate(s.Path)
	if err != nil {
		return nil, fmt.Errorf("--spec %w", err)
	}
	if at.Cfg != "" && s.Cfg != "" { // The path then only names the module.
		at.Module = specdir.Stem(at.Cfg)
	}
	s.Cfg, s.Module = cmp.Or(s.Cfg, at.Cfg), cmp.Or(s.Module, at.Module)
	folder, err := specdir.Read(at.Dir, s.Libraries)
	if err != nil {
		return nil, err
	}
	path, err := s.cfgPath(folder)
	if err != nil {
		return nil, err
	}
	text, err := input.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("--cfg: %w", err)
	}
	spec := &Spec{Folder: folder, Config: tlccfg.Parse(strings.ReplaceAll(text, "\r\n", "\n"))}
	spec.Module, err = s.module(folder, path, spec.Config)
	if err != nil {
		return nil, err
	}
	for _, assignment := range s.Set {
		name, value, ok := strings.Cut(assignment, "=")
		if !ok {
			return nil, fmt.Errorf("--set %s: expected NAME=VALUE, such as N=3", assignment)
		}
		spec.Config, err = spec.Config.Set(strings.TrimSpace(name), strings.TrimSpace(value))
		if err != nil {
			return nil, fmt.Errorf("--set %s: %w", assignment, err)
		}
	}
	return spec, nil
}

func (s Source) cfgPath(folder specdir.Folder) (string, error) {
	names := slices.Sorted(maps.Keys(folder.Cfgs))
	switch beside := folder.Cfgs[strings.TrimSuffix(s.Cfg, ".cfg")]; {
	case beside != "":
		return beside, nil
	case strings.ContainsAny(s.Cfg, `./\`):
		return s.Cfg, nil
	case len(names) == 0:
		return "", fmt.Errorf("--spec %s: found no .cfg file; write one as for TLC, for which "+
			"'viewstamp check --spec DIR' prints a start", s.Path)
	case s.Cfg != "":
		name, err := suggest.Pick("cfg", s.Cfg, names)
		return folder.Cfgs[name], err
	case folder.Cfgs[s.Module] != "":
		return folder.Cfgs[s.Module], nil
	case len(names) == 1:
		return folder.Cfgs[names[0]], nil
	case slices.Contains(folder.Own, s.Module):
		return folder.CfgOf(s.Module)
	}
	return "", fmt.Errorf("--spec %s has %d cfgs; choose one with --cfg: %.300s", s.Path, len(names),
		strings.Join(names, ", "))
}

func (s Source) module(folder specdir.Folder, cfgPath string, c tlccfg.Config) (string, error) {
	if s.Module != "" {
		return suggest.Pick("module", s.Module, folder.Own)
	}
	if module := folder.NamedModule(cfgPath); module != "" {
		return module, nil
	}
	return folder.InferModule(cfgPath, c.Definitions())
}

// Translate gives each PlusCal algorithm without a translation one, in memory. It must precede
// [ReadOutline] and [Start].
func (s *Spec) Translate(ctx context.Context, tools *tlc.Tools) (err error) {
	s.Folder, err = pluscal.Translate(ctx, tools, s.Folder, s.Module, s.Config.Definitions())
	return err
}

// stepConfig returns the cfg without what concerns a whole search. Symmetry and a view would also
// give one fingerprint to different states. Claims.java reads the properties itself.
func (s *Spec) stepConfig() tlccfg.Config {
	config, kept := s.Config, []string{
		"CONSTANT", "SPECIFICATION", "INIT", "NEXT", tlccfg.Invariant, "CONSTRAINT", "ACTION_CONSTRAINT",
	}
	if s.IsForSurvey {
		kept = append(kept, "SYMMETRY", "VIEW")
	}
	for _, section := range s.Config.Sections {
		if !slices.Contains(kept, section.Keyword) {
			config = config.Without(section.Keyword)
		}
	}
	return config
}

// Place is where a formula stands.
type Place = sany.Place

// Quote returns the formula at a place as one line, without the comments at the ends of its lines.
func (s *Spec) Quote(p Place) string {
	text := p.Quote(string(s.Modules[p.Module+".tla"]))
	return cmp.Or(text, "a formula of module "+p.Module) // The module is in a jar.
}
