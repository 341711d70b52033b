package servercmd

import (
	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
)

// tool gives the commands of this package their environment.
type tool struct{ *cli.Env }

// Commands returns dev, format, serve, inspect and reset-root.
func Commands(env *cli.Env) []*cobra.Command {
	t := &tool{env}
	return []*cobra.Command{t.dev(), t.format(), t.serve(), t.inspect(), t.resetRoot()}
}
