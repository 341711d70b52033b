package simcmd

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/sim"
	"github.com/viewstamp/viewstamp/internal/sim/nodes"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
	"github.com/viewstamp/viewstamp/internal/util/units"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/internal/verify"
	"github.com/viewstamp/viewstamp/traces"
)

func (t *tool) simNodes() *cobra.Command {
	var f nodesFlags
	command := &cobra.Command{
		Use:   "nodes --seeds A..B",
		Short: "simulate whole servers with crashes and disk faults",
		Long: cli.Long(
			fmt.Sprintf(`Simulate whole servers: the broker, the write-ahead log and the superblock run on
faulty in-memory disks, with several replica groups in each server. A single seed prints the
settings that it chose.

With at least %d seeds and no flag but --ticks, missing coverage is a failure too: every kind
of fault, message, commit stall and log merge outcome must occur in some run. Uncommon events are
required from 500 seeds on, and rare ones from %d seeds on.

Every step of every replica is validated against the specification Core.tla, and a step that
it does not allow fails the run. A seed marked "modelled" has no checkpoint and no untrusted
log, and is validated against VSR.tla too.

--season selects a workload profile: storm (frequent mixed faults), rush (high load),
cramped (many groups in a small write-ahead log), flooded (large ops that fill it),
crowded (more than 32 busy groups) or scattered (corruption on every server, at different ops).`,
				coverageSeeds, nodes.SeldomSeeds),
			"viewstamp sim nodes --seeds 1..500",
			"viewstamp sim nodes --seeds 7 --only kill,power_loss --ticks 400",
			"viewstamp sim nodes --seeds 7 --trace run.jsonl",
			"viewstamp sim nodes --seeds 1..50 --defect report_before_flush"),
		Args: cli.None,
	}
	flags := command.Flags()
	seeds := flags.String("seeds", "", "one seed or a range, such as 7 or 1..500")
	f.add(flags)
	trace := flags.String("trace", "",
		"write the trace of a single seed to this file; - is standard output")
	cli.ShardFlag(flags, "the seeds")
	asJSON := cli.JSONFlag(flags)
	command.RunE = func(command *cobra.Command, _ []string) error {
		from, to, err := units.ParseSeeds(*seeds)
		if err != nil {
			return cli.Usage(command, "--seeds %q: %v", *seeds, err)
		}
		options, err := f.options(command)
		if err != nil {
			return err
		}
		if err := t.Outputs(command, nil, "trace"); err != nil {
			return err
		}
		report := t.NewReport("sim nodes", *asJSON)
		s, err := newSwarms(command, report, from, to)
		if err != nil {
			return err
		}
		if *trace != "" {
			if from != to {
				return cli.Usage(command, "--trace records one run, but found %d seeds; use --seeds %d",
					to-from+1, from)
			}
			options.Seed = from
			check, err := t.checkTraced(options, *trace)
			if err != nil {
				return err
			}
			report.Add(check)
			return report.End()
		}
		s.nodes(command.Context(), options, f.whole() && to-from+1 >= coverageSeeds)
		return report.End()
	}
	return command
}

// checkTraced returns the result of traceNodes as a check, with its time.
func (t *tool) checkTraced(options nodes.Options, file string) (runner.Check, error) {
	began := time.Now()
	result, written, err := t.traceNodes(options, file)
	if err != nil {
		return runner.Check{}, err
	}
	check := verify.NodesRun(result)
	written.explain(&check)
	check.Seconds = time.Since(began).Seconds()
	return check, nil
}

// traceNodes runs a seed and writes its trace.
func (t *tool) traceNodes(options nodes.Options, file string) (*nodes.Result, traced, error) {
	header, err := nodes.TraceHeader(options, spec.SHA256("Core"))
	if err != nil {
		return nil, traced{}, err
	}
	header.Commit = runner.Revision()
	var result *nodes.Result
	written, err := t.writeTrace(file, header, func(to *traces.Writer) (rejected bool, err error) {
		result, rejected, err = verify.RunNodes(options, to)
		return rejected, err
	})
	return result, written, err
}

// nodesFlags are the flags of runs of whole processes.
type nodesFlags struct {
	ticks, replicas, groups, clients int
	faults, season, workload         string
	writes                           bool
	only, defects                    []string
}

func (f *nodesFlags) add(flags *pflag.FlagSet) {
	flags.IntVar(&f.ticks, "ticks", nodes.DefaultTicks, "length of the fault phase, in ticks")
	flags.IntVar(&f.replicas, "replicas", 0, "number of servers; 0 lets the seed choose")
	flags.IntVar(&f.groups, "groups", 0, "number of replica groups; 0 lets the seed choose")
	flags.IntVar(&f.clients, "clients", 0,
		"number of clients, each with one request in flight; 0 lets the seed choose")
	flags.StringVar(&f.faults, "faults", string(sim.FaultsSwarm),
		"none, or swarm, where the seed chooses the kinds of fault")
	flags.StringVar(&f.season, "season", "",
		"profile: storm, rush, cramped, flooded, crowded or scattered; by default the seed chooses, "+
			"but --groups, --clients and --only imply storm")
	flags.StringVar(&f.workload, "workload", "",
		"register or partition for all groups, or planes for metadata changes between sends and "+
			"polls; by default the seed chooses")
	flags.BoolVar(&f.writes, "writes", false,
		"send no reads, so that every request goes through the log")
	flags.StringSliceVar(&f.only, "only", nil,
		"kinds of fault that the seed may choose from; all of these if it chooses none")
	flags.StringSliceVar(&f.defects, "defect", nil,
		"enable a built-in mutant of the server or protocol, such as report_before_flush")
}

// whole says that a range of seeds should see everything that there is to see.
func (f *nodesFlags) whole() bool {
	return f.faults == string(sim.FaultsSwarm) && f.replicas == 0 && f.groups == 0 &&
		f.clients == 0 && !f.writes && len(f.only) == 0 && len(f.defects) == 0 && f.season == "" &&
		f.workload == ""
}

// options returns the options of a run, or which flag is out of range.
func (f *nodesFlags) options(command *cobra.Command) (nodes.Options, error) {
	for _, name := range []*string{&f.faults, &f.season, &f.workload} {
		*name = strings.ToLower(*name)
	}
	o := nodes.Options{
		Ticks: f.ticks, Replicas: f.replicas, Groups: f.groups, Clients: f.clients, Only: f.only,
		Calm: f.faults == string(sim.FaultsNone), Writes: f.writes, Season: nodes.Season(f.season),
		Workload: f.workload,
	}
	switch {
	case !o.Calm && f.faults != string(sim.FaultsSwarm):
		return o, cli.Usage(command, "--faults %q: expected none or swarm", f.faults)
	case f.ticks < 1 || f.ticks > ticksMax:
		return o, cli.Usage(command, "--ticks %d: expected 1 to %d", f.ticks, ticksMax)
	}
	for i, name := range o.Only {
		var err error
		o.Only[i], err = suggest.Pick("fault", name, nodes.FeatureNames())
		if err != nil {
			return o, cli.Usage(command, "--only: %v", err)
		}
	}
	mutants := slices.Concat(vsr.DefectNames(), replica.DefectNames())
	for _, name := range f.defects {
		name, err := suggest.Pick("mutant", name, mutants)
		if err == nil {
			err = o.Break(name)
		}
		if err != nil {
			return o, cli.Usage(command, "--defect: %v", err)
		}
	}
	if err := o.Validate(); err != nil {
		return o, cli.Usage(command, "--%v", err)
	}
	return o, nil
}
