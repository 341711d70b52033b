package schemacmd

import (
	"embed"
	"strings"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
)

//go:embed *.schema.json
var files embed.FS

var names = []string{"node-input", "node-output", "schedule", "states", "trace"}

// Command returns "viewstamp schema".
func Command(env *cli.Env) *cobra.Command {
	return &cobra.Command{
		Use:   "schema NAME",
		Short: "print the JSON Schema of a trace, recorded states or the node protocol",
		Long: cli.LongWithStatus(`Print a JSON Schema (draft 2020-12). NAME is one of:

  node-input   a line that 'viewstamp test' writes to a node
  node-output  a line with which a node answers
  schedule     a failing run that 'viewstamp test' saves
  states       a line of recorded states (viewstamp.states), for 'trace conform'
  trace        a line of a trace of the production protocol (viewstamp.trace)`,
			"Exit status: 0 printed; 2 wrong usage.", "viewstamp schema node-output"),
		Args:      cli.One("one of " + strings.Join(names, ", ")),
		ValidArgs: names,
		RunE: func(command *cobra.Command, args []string) error {
			name, err := suggest.Pick("schema", args[0], names)
			if err != nil {
				return cli.Usage(command, "%v", err)
			}
			text, err := files.ReadFile(name + ".schema.json")
			if err == nil {
				_, err = env.Stdout.Write(text)
			}
			return err
		},
	}
}
