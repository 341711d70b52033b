package cli

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// SpecEmbedded is the Source of the specification that is compiled into the program.
const SpecEmbedded = "embedded"

// Spec names the specification that a report is about.
type Spec struct {
	// Source is SpecEmbedded or a folder.
	Source string `json:"source"`
	// Modules has the SHA-256 of each checked module, as "viewstamp version" prints it.
	Modules map[string]string `json:"modules,omitempty"`
	// Differs lists the files of ./spec that differ from the checked ones.
	Differs []string `json:"differs,omitempty"`
	// Changed lists the checked modules of a folder that differ from the embedded ones.
	Changed []string `json:"changed,omitempty"`
	// SkippedCfgs lists the cfg files below the folder that were not checked.
	SkippedCfgs []string `json:"skipped_cfgs,omitempty"`
}

// AboutSkippedCfgs names some cfg files below a folder, and says why its check leaves them out.
func AboutSkippedCfgs(paths []string) string {
	const shown = 12
	names := strings.Join(paths[:min(len(paths), shown)], ", ")
	if len(paths) > shown {
		names += fmt.Sprintf(" and %d more", len(paths)-shown)
	}
	return names + "; a folder's cfgs are those in the folder itself, in cfg/ and in cfg/*/; name " +
		"another with --cfg FILE, or its folder with --spec"
}

// String is the specification's line in a text report.
func (s *Spec) String() string {
	text := s.Source
	if s.Source == SpecEmbedded {
		text = "embedded in viewstamp " + runner.Version()
	}
	if len(s.Modules) > 2 {
		text += fmt.Sprintf(", %d modules (--json has their hashes)", len(s.Modules))
	} else {
		for _, module := range slices.Sorted(maps.Keys(s.Modules)) {
			text += fmt.Sprintf(", module %s sha256 %.12s", module, s.Modules[module])
		}
	}
	if len(s.Differs) > 0 {
		text += "; NOT the files in ./spec"
	}
	if len(s.Changed) > 0 {
		text += "; the Go model no longer corresponds to " + strings.Join(s.Changed, ", ")
	}
	return text
}
