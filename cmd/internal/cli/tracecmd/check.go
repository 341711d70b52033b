package tracecmd

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/judge/states"
	"github.com/viewstamp/viewstamp/internal/util/input"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/internal/verify"
	"github.com/viewstamp/viewstamp/traces"
)

// rowsMax bounds the files that are shown one by one if they pass.
const rowsMax = 25

func (t *tool) traceReplay() *cobra.Command {
	command := &cobra.Command{
		Use:   "replay FILE|FOLDER...",
		Short: "check that the production code, or your program, follows generated traces",
		Long: cli.Long(
			`Model-based testing: drive the production protocol code through traces from 'trace gen',
and compare the state of every replica after each step. The code must follow a trace of the
correct model to its end. It must refuse a mutant's counterexample at the faulty step. If the
mutant only prevents progress, every step is legal: the code must follow it, and then catch up.

With --spec DIR and --exec "python3 adapter.py", drive your own program through behaviours from
'trace gen --spec DIR'. The program reads {"action":"Grant","args":[...]} on each line of its
input, and answers each with a line {"state":{...}} that has any of the spec's variables. The
action Init starts a new run. An input that the spec forbids must change nothing. With
--network, the answer also lists its messages as "sent". With --require-errors, it has "error"
if the input is forbidden. The first failure is shrunk.

A folder stands for its *.jsonl, *.jsonl.gz and *.jsonl.zst files, and - for standard input.`,
			"viewstamp trace gen --cfg ci-111 --cover walks --out walks",
			"viewstamp trace replay walks",
			"viewstamp trace gen --cfg bug-no_nonce --cover mutants --out no-nonce",
			"viewstamp trace replay no-nonce"),
		Args: cli.Some("FILE or FOLDER"),
	}
	asJSON := cli.JSONFlag(command.Flags())
	var own ownReplay
	own.declare(command)
	command.RunE = func(command *cobra.Command, args []string) error {
		if isOwn, err := own.isGiven(command); err != nil {
			return err
		} else if isOwn {
			return t.replayOwn(command, args, &own, *asJSON)
		}
		replay := func(path string) (runner.Check, error) {
			trace, err := traces.ReadFile(command.Context(), path)
			if err != nil {
				return runner.Check{}, err
			}
			return verify.ReplayTrace(trace)
		}
		return t.checkTraces(command, args, *asJSON, runner.EngineReplay, replay)
	}
	return command
}

const conformHelp = `Trace validation: check that the specification allows every recorded step.
The header of each file selects one of two formats ('viewstamp schema' prints both).

viewstamp.states is for any implementation of the VSR paper. Each line is a replica's state
after a handler, and the checker infers the steps. A rejection names the line, the rule and
the paper's section. A safety violation is reported apart from a deviation from the paper's
protocol. --safety-only ignores all deviations, and --ignore those of one rule. To generate the
runs as well, see 'viewstamp test'.

viewstamp.trace is for this project's production protocol. Each line names an action, which
the model must allow. Fields listed as open are not compared. A trace that was imported, that
begins in the middle or that has no total order is checked against invariants instead.

A truncated file is undecided. Versions 3 and 4, which simulators and nodes record, are validated
against Core.tla. Versions 1 and 2 are validated against VSR.tla, and are also undecided if
agreement could never be checked, if a disk fault may explain the mismatch, or once the members
change.

--engine tlc checks a viewstamp.trace against VSR.tla with TLC. It takes at most 1,000 requests
and 20,000 events, without checkpoints or open fields. --engine both also runs the Go checker,
and fails if their verdicts by VSR.tla differ.

With --spec, check the logs of your own system against your own TLA+ spec. This needs a JDK.
The files are the logs of one run, such as one for each node, and have no header. A line has
an action, any of its arguments and any part of the state after the step:

  {"action":"Grant","args":["n3",null],"state":{"votedFor":{"n3":"n1"}}}

A "clock" (Lamport or vector) or a "time" orders the lines. Other fields are ignored.

With --each-file, every file is a run, and with --each-folder every folder. The report has each
cause of a rejection once, with its shortest run. --ignore goes on past a known difference: it
takes the guard at a place such as Raft.tla:42 as true, or a definition wherever it is a guard.

A folder stands for its *.jsonl, *.jsonl.gz and *.jsonl.zst files, and - for standard input.`

func (t *tool) traceConform() *cobra.Command {
	command := &cobra.Command{
		Use:   "conform FILE|FOLDER...",
		Short: "validate recorded traces or states against the specification",
		Long: cli.Long(conformHelp,
			"viewstamp trace conform recorded.states.jsonl",
			"viewstamp sim run --seed 7 --ticks 600 --faults heavy --trace run.jsonl",
			"viewstamp trace conform run.jsonl",
			"viewstamp trace conform --engine both run.jsonl",
			"viewstamp trace conform --spec Raft.tla n1.jsonl n2.jsonl n3.jsonl"),
		Args: cli.Some("FILE or FOLDER"),
	}
	asJSON := cli.JSONFlag(command.Flags())
	engine := command.Flags().String("engine", runner.EngineGo, "checker: go, tlc or both")
	cli.Choices(command, "engine", runner.EngineGo, runner.EngineTLC, cli.EngineBoth)
	var ignored ignoredRules
	ignored.declare(command)
	html := command.Flags().String("html", "",
		"draw one trace into this web page, with the rejected step marked")
	var own ownConform
	own.declare(command)
	command.RunE = func(command *cobra.Command, args []string) error {
		if isOwn, err := own.isGiven(command); err != nil {
			return err
		} else if isOwn {
			own.ignored = ignored.names
			return t.conformOwn(command, args, &own, *html, *asJSON)
		}
		if err := states.ValidateIgnored(ignored.names); err != nil {
			return cli.Usage(command, "%v", err)
		}
		if err := t.mayDraw(command, args, *html, *engine); err != nil {
			return err
		}
		if *engine != runner.EngineGo {
			return t.conformByTLC(command, args, *asJSON, *engine == cli.EngineBoth)
		}
		check := func(path string) (runner.Check, error) {
			return t.conformFile(command.Context(), path, *html, ignored)
		}
		return t.checkTraces(command, args, *asJSON, runner.EngineConform, check)
	}
	return command
}

// mayDraw reports why the page of --html cannot be drawn, if that flag is given.
func (t *tool) mayDraw(command *cobra.Command, args []string, html, engine string) error {
	if html == "" {
		return nil
	}
	if files, err := traceFiles(args); err == nil && len(files) > 1 || engine != runner.EngineGo {
		return cli.Usage(command, "--html draws one trace; give one file, and remove --engine")
	}
	return t.Outputs(command, args, "html")
}

// conformByTLC has TLC follow the traces that the arguments name, all together.
func (t *tool) conformByTLC(command *cobra.Command, args []string, asJSON, both bool) error {
	files, err := traceFiles(args)
	if err != nil {
		return err
	}
	for i, file := range files { // With both engines, each file is read twice.
		regular, remove, err := input.Spool(file)
		if err != nil {
			return fmt.Errorf("open trace: %w", err)
		}
		defer remove()
		files[i] = regular
	}
	ctx := command.Context()
	report := t.NewReport("trace "+command.Name(), asJSON)
	report.Bar.Show("TLC follows the traces", 0, -1)
	begin := time.Now()
	checks, err := verify.ConformByTLC(ctx, verify.FindTLC(ctx), files, both)
	if err != nil {
		report.Bar.Clear()
		return err
	}
	for i, c := range checks {
		if i == 0 {
			c.Seconds = time.Since(begin).Seconds() // Of all: TLC takes them in one run.
		}
		c.Minor = len(files) > rowsMax
		report.Add(c)
	}
	report.Total()
	return report.End()
}

// checkTraces checks the traces that the arguments name, one after the other. A file
// that is no trace ends it: that is bad input, and no verdict about the others is
// printed as JSON.
func (t *tool) checkTraces(
	command *cobra.Command, args []string, asJSON bool, engine string,
	check func(path string) (runner.Check, error),
) error {
	files, err := traceFiles(args)
	if err != nil {
		return err
	}
	ctx := command.Context()
	report := t.NewReport("trace "+command.Name(), asJSON)
	report.Details = len(files) == 1
	report.Accounts = command.Flags().Changed("ignore") // A pass names its ignored rules.
	for i, file := range files {
		report.Bar.Show(file, i, len(files))
		begin := time.Now()
		var c runner.Check
		var err error
		ended := runner.Within(ctx, func() { c, err = check(file) })
		if !ended {
			report.Add(runner.Interrupted(ctx, file, engine, command.CommandPath()+" "+file))
			break
		}
		if err != nil {
			report.Bar.Clear()
			return err
		}
		c.Seconds = time.Since(begin).Seconds()
		c.Minor = len(files) > rowsMax
		report.Add(c)
	}
	report.Total()
	return report.End()
}
