package simcmd

import (
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/sim"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
)

// tool gives the commands of this package their environment.
type tool struct{ *cli.Env }

// Command returns "viewstamp sim".
func Command(env *cli.Env) *cobra.Command {
	t := &tool{env}
	return cli.Parent("sim", "test the production code in a deterministic simulation",
		cli.Long(
			`Simulation testing: run the production code on a virtual clock, network and disks.
The same seed and flags always give the same run. A run first injects faults and checks
safety at every step. Then the faults stop, and the cluster must make progress.

There are two simulators. 'sim nodes' runs whole servers, with their broker and storage.
'sim run' runs only the protocol state machines of one replica group.`,
			"viewstamp sim run --seed 7",
			"viewstamp sim swarm --seeds 1..100"),
		t.simRun(), t.simSwarm(), t.simScenario(), t.simNodes(), t.simShrink(), t.simProgress())
}

// ticksMax bounds a run, whose history and log are in memory to its end.
const ticksMax = 1_000_000

// simFlags are the flags that single runs and swarms share.
type simFlags struct {
	ticks, replicas, clients, requests int
	checkpoints                        bool
	faults                             string
	defects                            []string
	wipe, rare                         bool
}

func (f *simFlags) add(flags *pflag.FlagSet) {
	flags.IntVar(&f.ticks, "ticks", sim.DefaultTicks, "length of the fault phase, in ticks")
	flags.IntVar(&f.replicas, "replicas", 3, "number of replicas, 1 to 7")
	flags.IntVar(&f.clients, "clients", 0,
		"number of clients, each with one request in flight; 0 lets the seed or --faults decide")
	flags.IntVar(&f.requests, "requests", 0, "limit on requests in the fault phase; 0 is no limit")
	flags.StringVar(&f.faults, "faults", string(sim.FaultsSwarm),
		"none, light, heavy, or swarm, where the seed chooses the kinds of fault")
	flags.BoolVar(&f.checkpoints, "checkpoints", true,
		"with --faults swarm, allow checkpoints and state transfer")
	flags.StringSliceVar(&f.defects, "defect", nil,
		"enable a built-in mutant of the protocol code, such as no_nonce")
	flags.BoolVar(&f.wipe, "wipe", false, "erase the disk of one replica (needs 3 or more replicas)")
	flags.BoolVar(&f.rare, "rare", false,
		"add rare faults, such as the loss of part of one disk (needs 3 or more replicas)")
	// --bug is the word that check has for the same thing.
	flags.SetNormalizeFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
		if name == "bug" {
			name = "defect"
		}
		return pflag.NormalizedName(name)
	})
}

// options returns the options of a run, or which flag is out of range.
func (f *simFlags) options(command *cobra.Command) (sim.Options, error) {
	level, err := sim.ParseFaults(strings.ToLower(f.faults))
	switch {
	case err != nil:
		return sim.Options{}, cli.Usage(command, "--%v", err)
	case f.ticks < 1 || f.ticks > ticksMax:
		return sim.Options{}, cli.Usage(command, "--ticks %d: expected 1 to %d", f.ticks, ticksMax)
	case f.replicas < 1 || f.replicas > vsr.ReplicaCountMax:
		return sim.Options{}, cli.Usage(command, "--replicas %d: expected 1 to %d", f.replicas,
			vsr.ReplicaCountMax)
	case f.clients < 0:
		return sim.Options{}, cli.Usage(command, "--clients %d: expected at least 0", f.clients)
	case f.requests < 0:
		return sim.Options{}, cli.Usage(command, "--requests %d: expected at least 0", f.requests)
	}
	options := sim.Options{
		Ticks: f.ticks, Replicas: f.replicas, Clients: f.clients, Requests: f.requests,
		Faults: level, NoCheckpoints: !f.checkpoints, Wipe: f.wipe, Rare: f.rare,
	}
	options.Defects, err = parseDefects(command, f.defects)
	return options, err
}

// parseDefects returns the built-in mutants that --defect names.
func parseDefects(command *cobra.Command, names []string) (all vsr.Defects, _ error) {
	for _, name := range names {
		name, err := suggest.Pick("mutant", name, vsr.DefectNames())
		if err != nil {
			return 0, cli.Usage(command, "--defect: %v", err)
		}
		defect, err := vsr.ParseDefect(name)
		if err != nil {
			return 0, err
		}
		all |= defect
	}
	return all, nil
}
