package servercmd

import (
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/inspect"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

func (t *tool) inspect() *cobra.Command {
	command := &cobra.Command{
		Use:   "inspect DIR",
		Short: "show what recovery would do with a data directory",
		Long: cli.LongWithStatus(
			`Read the superblock, write-ahead log, snapshots and segments of a data directory, and report
what recovery would keep and discard, and why. Inspect never writes to the directory. It also
reads the directory of a node of the library, but not the files of that node's state machine.`,
			`Exit status: 0 a server would start from DIR; 1 it would refuse DIR (REFUSED) or have to repair
a partition (DAMAGED), or DIR is not a data directory; 2 wrong usage.`,
			"viewstamp inspect /var/lib/viewstamp",
			"viewstamp inspect --json /var/lib/viewstamp"),
		Args: cli.One("a data directory"),
	}
	cluster := command.Flags().String("cluster", "",
		"refuse the directory unless it has this cluster ID, in hexadecimal")
	asJSON := cli.JSONFlag(command.Flags())
	command.RunE = func(command *cobra.Command, args []string) error {
		var expected wire.Uint128
		if *cluster != "" {
			var err error
			if expected, err = wire.ParseUint128(*cluster); err != nil {
				return cli.Usage(command, "--cluster: %v", err)
			}
		}
		report, err := inspect.Directory(args[0], wire.ClusterID(expected))
		if err != nil {
			return t.Fail(err)
		}
		if *asJSON {
			if err := json.NewEncoder(t.Stdout).Encode(report); err != nil {
				return fmt.Errorf("write report: %w", err)
			}
		} else {
			t.show(report)
		}
		if report.Refused() {
			return cli.VerdictError{Status: runner.Failed}
		}
		return nil
	}
	return command
}

// show prints a report for people.
func (t *tool) show(r inspect.Report) {
	line := func(format string, args ...any) { fmt.Fprintf(t.Stdout, format+"\n", args...) }
	lines := func(what string, texts []string) {
		for _, text := range texts {
			line("  %s %s", what, text)
		}
	}
	line("directory   %s\ncluster     %s\nsuperblock  update %d, %d groups",
		r.Directory, r.Cluster, r.Sequence, len(r.Groups))
	switch id := r.Identity; {
	case id == nil:
	case id.Removed:
		line("identity    replica %d, which has been removed from the cluster", id.Replica)
	case r.Members != nil:
		line("identity    replica %d of the members %v", id.Replica, r.Members)
	default:
		line("identity    replica %d of %d%s", id.Replica, id.Replicas, id.Replaced())
	}
	if r.Identity != nil && r.Identity.ClusterID != "" {
		line("cluster id  %s", r.Identity.ClusterID)
	}
	if r.Identity != nil && r.Identity.OldCopy {
		line("old copy    yes: the node will distrust its logs until its peers have repaired them")
	}
	if l := r.Library; l != nil {
		line("library     a node of package replicate at feature level %d", l.FeatureLevel)
		line("state       a snapshot of %d bytes", l.StateBytes)
		if l.Durable {
			line("  not checked: the machine's own files, which need index %d or above", l.Index)
		}
	}
	line("wal         %d batches with %d valid records, corrupt: %t",
		r.Log.Batches, r.Log.Records, r.Log.Damaged)
	lines("discard", r.Log.Discarded)
	if r.Log.Refused != "" {
		line("  REFUSED    %s", r.Log.Refused)
	}
	for _, g := range r.Groups {
		line("group %d: replica %d, view %d, log view %d, committed up to op %d", g.Group,
			g.Replica, g.View, g.LogView, g.CommitMax)
		line("  checkpoint at op %d (the superblock refers to op %d); log up to op %d",
			g.Adopted, g.Referenced, g.Highest)
		if g.Segments > 0 || g.Next > 0 {
			line("  segments   %d with %d bytes, offsets %d to %d", g.Segments, g.Bytes, g.Start, g.Next)
		}
		lines("discard", g.Discarded)
		if g.Repairable {
			line("  DAMAGED    %s", g.Refused)
		} else if g.Refused != "" {
			line("  REFUSED    %s", g.Refused)
		}
	}
}
