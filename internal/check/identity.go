package check

import (
	"fmt"
	"strings"

	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/model/explore"
)

// question names what a search is asked: the cfg and its mutants.
func question(cfg spec.Cfg, bug string) string {
	bugs := cfg.Bugs()
	if bug != "" {
		bugs = []string{bug}
	}
	return fmt.Sprintf("cfg %s of module %s, bugs {%s}", cfg.Name, cfg.Module,
		strings.Join(bugs, ", "))
}

// identity names what a saved search explored: the question, the meaning of the module, and the
// constants.
func identity(cfg spec.Cfg, bug string) string {
	return fmt.Sprintf("%s, spec sha256 %s, constants %s", question(cfg, bug),
		spec.MeaningSHA256(cfg.Module),
		strings.Join(strings.Fields(cfg.Config.Constants.String()), " "))
}

// Outdated returns why the saved search of a cfg must start again, or "" if it can go on. The
// search of another cfg or mutant is an error.
func Outdated(file string, cfg spec.Cfg, bug string) (reason string, err error) {
	saved, err := explore.SavedIdentity(file)
	asked, _, _ := strings.Cut(saved, ", spec sha256 ")
	switch {
	case err != nil:
		return "", err
	case asked != question(cfg, bug):
		return "", fmt.Errorf("a search of %q, expected %q: it %w", asked, question(cfg, bug),
			explore.ErrNotResumable)
	case !HasModel(cfg.Module):
		return fmt.Sprintf("module %s has no Go model, and TLC saves no search", cfg.Module), nil
	case saved != identity(cfg, bug):
		return fmt.Sprintf("module %s or cfg %s has changed since the search was saved", cfg.Module,
			cfg.Name), nil
	}
	return "", nil
}
