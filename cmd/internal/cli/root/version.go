package root

import (
	"cmp"
	"fmt"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/internal/check/runner"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/spec"
)

// lastRelease is the newest release in cmd/tidy/compat/releases.txt. A release is recorded by a
// later commit than its own, so each build that knows of one is newer than it.
const lastRelease = "0.10.0"

func version(env *cli.Env) *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "print the version, commit and specification hashes",
		Long: cli.LongWithStatus(
			`Print the version, the commit, the newest release that this build follows, and the SHA-256 of
each embedded TLA+ module.`,
			"Exit status: 0 done; 2 wrong usage.",
			"viewstamp version"),
		Args: cli.None,
		RunE: func(*cobra.Command, []string) error {
			fmt.Fprint(env.Stdout, buildText())
			manifest, err := spec.Read()
			if err != nil {
				return err
			}
			for _, cfg := range lists.Distinct(manifest.Cfgs, func(c spec.Cfg) string { return c.Module }) {
				fmt.Fprintf(env.Stdout, "module    %s sha256 %s\n", cfg.Module, spec.SHA256(cfg.Module))
			}
			return nil
		},
	}
}

// buildText describes this build. It is all that --version prints.
func buildText() string {
	return fmt.Sprintf("viewstamp %s\ncommit    %s\nbuilt     %s %s/%s\nfeatures  level %d\n"+
		"release   newer than %s\n",
		runner.Version(), cmp.Or(runner.Revision(), "unknown"), runtime.Version(), runtime.GOOS,
		runtime.GOARCH, metadata.LevelMax(), lastRelease)
}
