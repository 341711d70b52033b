package rootcmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// build is what 'version --json' prints.
type build struct {
	Version string `json:"version"`
	// Commit is empty if the build does not tell.
	Commit       string `json:"commit"`
	FeatureLevel uint8  `json:"feature_level"`
	// NewerThan is the newest release that the build follows.
	NewerThan string `json:"newer_than"`
	// Modules has the SHA-256 of each embedded TLA+ module, by name.
	Modules map[string]string `json:"modules"`
}

func version(env *cli.Env) *cobra.Command {
	command := &cobra.Command{
		Use:   "version",
		Short: "print the version and the commit",
		Long: cli.LongWithStatus(
			`Print the version, the commit, and the newest release that this build follows. The JSON also
has the SHA-256 of each embedded TLA+ module.`,
			"Exit status: 0 done; 2 wrong usage.",
			"viewstamp version"),
		Args: cli.None,
	}
	asJSON := cli.JSONFlag(command.Flags())
	command.RunE = func(*cobra.Command, []string) error {
		if !*asJSON {
			fmt.Fprint(env.Stdout, buildText())
			return nil
		}
		manifest, err := spec.Read()
		if err != nil {
			return err
		}
		b := build{
			Version: runner.Version(), Commit: runner.Revision(), FeatureLevel: metadata.LevelMax(),
			NewerThan: cli.LastRelease, Modules: map[string]string{},
		}
		for _, cfg := range lists.Distinct(manifest.Cfgs, func(c spec.Cfg) string { return c.Module }) {
			b.Modules[cfg.Module] = spec.SHA256(cfg.Module)
		}
		return json.NewEncoder(env.Stdout).Encode(b)
	}
	return command
}

// buildText describes this build.
func buildText() string {
	return fmt.Sprintf("viewstamp %s\ncommit    %s\nbuilt     %s %s/%s\nfeatures  level %d\n"+
		"release   newer than %s\n",
		runner.Version(), cmp.Or(runner.Revision(), "unknown"), runtime.Version(), runtime.GOOS,
		runtime.GOARCH, metadata.LevelMax(), cli.LastRelease)
}
