package rootcmd

import (
	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/benchcmd"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/checkcmd"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clientcmd"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/lincmd"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/membercmd"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/playcmd"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/provecmd"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/recoverycmd"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/reportcmd"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/schemacmd"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/servercmd"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/simcmd"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/statuscmd"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/testcmd"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/tracecmd"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/verifycmd"
)

var rootHelp = cli.Long(
	`Model check a TLA+ or PlusCal specification, test your implementation of Viewstamped
Replication (VSR), check a history for linearizability, learn VSR in a browser, or run a
replicated message broker.`,
	"viewstamp check Raft.tla                       # model check your own spec",
	"viewstamp check Raft.tla --replay tlc.out      # explain a run that TLC has found",
	`viewstamp test --exec "python3 node.py"        # test your own implementation of VSR`,
	"viewstamp lin check history.edn                # check a history for linearizability",
	"viewstamp play                                 # watch the protocol in a browser",
	"viewstamp dev                                  # start a local cluster")

// New returns the whole command tree.
func New(env *cli.Env) *cobra.Command {
	root := cli.NewRoot()
	root.Long, root.Version = rootHelp, buildText()
	root.SetVersionTemplate("{{.Version}}")
	group := func(id, title string, commands ...*cobra.Command) {
		root.AddGroup(&cobra.Group{ID: id, Title: title})
		for _, command := range commands {
			command.GroupID = id
		}
		root.AddCommand(commands...)
	}
	group("systems", "Check your own system:",
		checkcmd.Command(env),
		provecmd.Command(env),
		testcmd.Command(env),
		tracecmd.Command(env),
		lincmd.Command(env),
		schemacmd.Command(env),
	)
	group("learn", "Learn the protocol:", playcmd.Command(env))
	group(
		"broker",
		"Run and use the message broker:",
		append(
			servercmd.Commands(env),
			clientcmd.Command(env),
			statuscmd.Command(env),
			membercmd.Command(env),
		)...)
	group("recovery", "Upgrade, back up and recover the broker:", recoverycmd.Commands(env)...)
	group("protocol", "Check viewstamp itself:",
		verifycmd.Command(env),
		checkcmd.SpecCommand(env),
		simcmd.Command(env),
		benchcmd.Command(env),
		reportcmd.Command(env),
	)
	root.AddCommand(version(env))
	cli.UnifyDurations(root)
	return root
}
