package benchcmd

import (
	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/bench"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/internal/verify"
)

// benchWorkers is the number of threads of each engine.
const benchWorkers = 2

// benchCfgs are large enough for the start of Java not to count.
var benchCfgs = []string{"ci-211-lazy", "sessions"}

// tool gives the commands of this package their environment.
type tool struct{ *cli.Env }

// Command returns "viewstamp bench".
func Command(env *cli.Env) *cobra.Command {
	t := &tool{env}
	return cli.Parent("bench", "measure the speed of the checkers, the simulators and the server", "",
		t.benchCheck(), t.benchTLC(), t.benchWAL(), t.benchConform(), t.benchLin(), t.benchSim(),
		t.benchNode())
}

func (t *tool) benchCheck() *cobra.Command {
	command := &cobra.Command{
		Use:   "check [--cfg NAME ...]",
		Short: "compare the speed of the Go models with TLC's",
		Long: cli.Long(`Explore each cfg with the Go model and then with TLC, on two threads each. Report
distinct states per CPU second. TLC's time includes the start of Java. The command fails
if the engines disagree with the manifest, or if Go is less than ten times as fast as TLC.`,
			"viewstamp bench check",
			"viewstamp bench check --cfg ci-210 --cfg sessions"),
		Args: cli.None,
	}
	cfgs := command.Flags().StringArray("cfg", benchCfgs, "cfg of spec/manifest.json; may be repeated")
	asJSON := cli.JSONFlag(command.Flags())
	command.RunE = func(command *cobra.Command, _ []string) error {
		models := &verify.Models{}
		models.Options.Workers = benchWorkers
		var section runner.Section
		for _, name := range *cfgs {
			cfg, err := spec.Lookup(name)
			if err != nil {
				return err
			}
			if !cfg.IsClean() {
				return cli.Usage(command, "cfg %s enables a mutant, so its search ends early; "+
					"choose a clean cfg", name)
			}
			section.Jobs = append(section.Jobs, models.Bench(cfg))
		}
		if len(section.Jobs) == 0 {
			return cli.Usage(command, "no cfg, expected --cfg NAME")
		}
		models.TLC = verify.FindTLC(command.Context())
		return t.measure(command.Context(), "check", *asJSON, section.Jobs)
	}
	return command
}

func (t *tool) benchTLC() *cobra.Command {
	return t.benchAlone("tlc", `compare the speed of "viewstamp check --spec" with plain TLC's`,
		cli.Long(`Check a module with this program and with plain TLC in turns, each with two workers: a
small pass, a small violation of an invariant and of a temporal property, and a long search.
cpu_ratio and wall_ratio are the medians of this program's time divided by TLC's, so less
is better. The times include all child processes. Two checks come first and are not measured,
so that the cache has the class archive.`,
			"viewstamp bench tlc"), bench.TLC)
}

func (t *tool) benchWAL() *cobra.Command {
	command := &cobra.Command{
		Use:   "wal [--dir DIR]",
		Short: "measure WAL appends and recovery against the raw disk",
		Long: cli.Long(
			`Append prepares to a write-ahead log (WAL) and wait for fsync, with 1 to 256 writers
and bodies of 256 B and 4 KiB. The single writer alternates with a baseline that only
overwrites a preallocated file and syncs it. The command also compares O_DIRECT with
buffered writes, and the recovery of a 128 MiB log with reading its files.

share_of_bare is the median speed relative to the baseline. share_low and share_high are
its 10th and 90th percentiles. goal and goal_met are for information only.`,
			"viewstamp bench wal",
			"viewstamp bench wal --dir /var/lib"),
		Args: cli.None,
	}
	dir := command.Flags().String("dir", "", "directory on the disk to measure; "+
		"empty selects the temporary directory")
	asJSON := cli.JSONFlag(command.Flags())
	command.RunE = func(command *cobra.Command, _ []string) error {
		var section runner.Section
		for _, bytes := range []int{256, 4096} {
			for _, appenders := range []int{1, 16, 64, 256} {
				section.Jobs = append(section.Jobs, bench.WAL(*dir, appenders, bytes))
			}
		}
		for _, bytes := range []int{4096, 65536} {
			section.Jobs = append(section.Jobs, bench.Direct(*dir, bytes))
		}
		for _, bytes := range []int{256, 4096, 65536} {
			section.Jobs = append(section.Jobs, bench.Recovery(*dir, bytes))
		}
		return t.measure(command.Context(), "wal", *asJSON, section.Jobs)
	}
	return command
}

func (t *tool) benchConform() *cobra.Command {
	return t.benchAlone("conform", "measure trace validation",
		cli.Long(`Record runs of the simulator and validate their traces against the model. Report
events per CPU second, including parsing, as the best of three runs. checker_kib is the
validator's memory at the end of the trace.`,
			"viewstamp bench conform"), bench.Conform)
}

func (t *tool) benchLin() *cobra.Command {
	return t.benchAlone("lin", "measure the linearizability checker against Porcupine",
		cli.Long(`Measure operations per CPU-second on histories of a million operations by 64 clients,
1% of them pending: a register and a partition's log in memory, and a register read from
an EDN file and from JSON lines. Smaller histories are checked both with the direct
method and with Porcupine's search.`,
			"viewstamp bench lin"), bench.Lin)
}

func (t *tool) benchSim() *cobra.Command {
	return t.benchAlone("sim", "measure the simulators",
		cli.Long(`Run fixed seeds of the core and node simulators, with three replicas and no faults,
then with swarm faults. Report ticks and committed requests per CPU second. goal and
goal_met are for information only.

Without faults, the node simulator sends only writes and does not search the disks for
acknowledged data. checks_left_out counts those omitted checks.`,
			"viewstamp bench sim"), bench.Sim)
}

// benchAlone is a benchmark without flags but --json, whose jobs run one at a time.
func (t *tool) benchAlone(
	name, short, text string, jobs func() []runner.Job,
) *cobra.Command {
	command := &cobra.Command{Use: name, Short: short, Long: text, Args: cli.None}
	asJSON := cli.JSONFlag(command.Flags())
	command.RunE = func(command *cobra.Command, _ []string) error {
		return t.measure(command.Context(), name, *asJSON, jobs())
	}
	return command
}
