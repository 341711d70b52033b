package reportcmd

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
)

const mergeHelp = `Join the JSON reports of the shards of one run, and give its verdict.

'verify', 'check --all', 'sim swarm', 'sim nodes', 'test' and 'lin check' take --shard I/N.
The merge fails if a shard is missing or repeated, or if the shards differ in their command
line or executable. It adds up the counts and judges coverage over all shards together.

A FILE may hold several reports and may be compressed; - is standard input.`

// rowsMax is the number of checks above which the table leaves out those that passed.
const rowsMax = 20

// Command returns "viewstamp report".
func Command(env *cli.Env) *cobra.Command {
	merge := &cobra.Command{
		Use:   "merge FILE...",
		Short: "join the JSON reports of all shards of a run",
		Long: cli.Long(mergeHelp,
			"viewstamp sim nodes --seeds 1..8000 --shard 2/8 --json > shard-2.json",
			"viewstamp report merge shard-*.json"),
		Args: cli.Some("FILE"),
	}
	verbose := merge.Flags().Bool("verbose", false, "print a row for every check of a large run")
	asJSON := cli.JSONFlag(merge.Flags())
	merge.RunE = func(command *cobra.Command, files []string) error {
		shards, err := readAll(files)
		if err != nil {
			return err
		}
		report := env.NewReport(shards[0].Verb, *asJSON)
		report.Set, report.Minor = shards[0].Set, *verbose
		report.Accounts = shards[0].Verb == verbTest // A pass names its ignored rules.
		checks := mismatches(shards)
		if len(checks) == 0 {
			checks, report.Spec = join(command.Context(), shards), joinSpecs(shards)
		}
		slowest := 0.0
		for _, s := range shards {
			slowest = max(slowest, s.Seconds)
		}
		report.Begin = time.Now().Add(-time.Duration(slowest * float64(time.Second)))
		for _, c := range checks {
			c.Minor = len(checks) > rowsMax
			if !*asJSON {
				c = printable(c)
			}
			report.Add(c)
		}
		return report.End()
	}
	return cli.Parent("report", "merge the reports of a run on many machines",
		cli.Long("Work with the reports that --json prints."), merge)
}
