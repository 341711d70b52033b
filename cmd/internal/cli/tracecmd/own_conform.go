package tracecmd

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/steplog/mapfile"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/validate"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// ownConform is "viewstamp trace conform --spec".
type ownConform struct {
	ownSpec
	valueFlags
	eachFlags
	options validate.Options
	skew    time.Duration
	// timeUnit is the value of --time-unit.
	timeUnit string
	// runs has the logs of each run.
	runs []logRun
	// mapPath is the value of --map.
	mapPath string
	// mapping is nil without that flag.
	mapping *steplog.Mapping
	// mapsUnlogged says that a rule of the mapping allows steps without a line.
	mapsUnlogged bool
	// ignored has the names of --ignore.
	ignored []string
	// collected lists the constant sets whose members come from the logs.
	collected []string
	// account says what became of the folders, the mapping, the flags and those constants.
	account account.Ledger
}

func (o *ownConform) declare(command *cobra.Command) {
	flags := command.Flags()
	o.ownSpec.declare(flags)
	o.declareValues(flags)
	flags.StringVar(&o.source.Cfg, "cfg", "", cfgHelp)
	flags.StringSliceVar(&o.options.Unlogged, "unlogged", nil,
		"with --spec: an `ACTION` that may occur without a line; may be repeated")
	flags.IntVar(&o.options.Gap, "gap", 2, "with --unlogged: most unlogged steps in a row")
	flags.DurationVar(&o.skew, "skew", 0,
		"with --spec: the wall clocks of two nodes differ by at most this much")
	flags.StringVar(&o.timeUnit, "time-unit", "",
		"with --spec: the unit of times that are numbers: s, ms, us or ns")
	cli.Choices(command, "time-unit", "s", "ms", "us", "ns")
	flags.StringVar(&o.options.Order, "order", "",
		"with --spec: where the lines of a file and their clocks disagree, follow: file or clocks")
	cli.Choices(command, "order", validate.OrderFile, validate.OrderClocks)
	o.declareEach(command)
	flags.StringVar(&o.mapPath, "map", "",
		"with --spec: read the lines through the mapping in this TOML `FILE`")
	flags.StringSliceVar(&o.collected, "collect", nil,
		"with --spec: take the members of this `CONSTANT` set from the logs; may be repeated")
	flags.BoolVar(&o.options.Resumes, "resume", false,
		"with --spec: the logs begin in mid-run, with a line that gives the whole state")
}

func (o *ownConform) isGiven(command *cobra.Command) (bool, error) {
	own := []string{
		"cfg", "unlogged", "gap", "skew", "order", "each", "whole", "strict", "map", "collect", "resume",
		"time-unit", "each-file", flagEachFolder,
	}
	return o.ownSpec.isGiven(command, own, []string{"engine", "safety-only"})
}

func (t *tool) conformOwn(
	command *cobra.Command, args []string, o *ownConform, html string, asJSON bool,
) error {
	files, err := findLogs(args, "logs")
	if err != nil {
		return err
	}
	runOf, err := o.runsOf(command, args, files)
	if err != nil {
		return err
	}
	if o.options.Gap < 1 || o.skew < 0 {
		return cli.Usage(command, "expected a --gap of at least 1 and a --skew of at least 0")
	}
	if err := t.Outputs(command, files.paths, "html"); err != nil {
		return err
	}
	report := t.NewReport("trace conform", asJSON)
	o.options.Patience = o.patience
	o.options.Progress = func(done, total int) { report.Bar.Show("steps", done, total) }
	if command.Flags().Changed("skew") {
		o.options.Skew = &o.skew
	}
	o.options.TimeUnit, _ = time.ParseDuration("1" + o.timeUnit) // Without the flag, this gives 0.
	prepare := func(spec *stepper.Spec, outline *stepper.Outline) error {
		if err := o.findIgnored(outline); err != nil {
			return err
		}
		logs, err := o.read(files.paths, outline)
		if err != nil {
			return err
		}
		for _, log := range logs {
			log.IsNamed = files.foundIn[log.Path] == ""
		}
		o.runs = divide(logs, runOf)
		unread := unreadBesideRuns(o.runs, &outline.Vocabulary, o.mapping)
		o.account.Add(files.account(spec, unread, o.source.Cfg, o.mapPath, html))
		o.accountForFlags(command)
		return o.collect(spec, outline)
	}
	run := func(spec *stepper.Stepper) error {
		c := conformance{t, o, command, report, spec, html}
		if len(o.runs) == 1 {
			return c.checkOne(args)
		}
		return c.checkEach()
	}
	return o.do(command, args, report, ownJob{prepare, run})
}

// conformance is the command once its evaluator runs.
type conformance struct {
	tool *tool
	*ownConform
	command *cobra.Command
	report  *cli.Report
	spec    *stepper.Stepper
	// html is the value of --html.
	html string
}

// judge validates one run, which the command repeats with these arguments.
func (c conformance) judge(
	logs logRun, args []string, options validate.Options,
) (run judged, err error) {
	begin := time.Now()
	run.logRun = logs
	if run.result, err = validate.Run(c.spec, logs.logs, options); err != nil {
		return run, err
	}
	run.result.Account.Add(c.account)
	run.check = withResult(ownCheck(c.command, args, c.spec.Spec), run.result, c.spec.Leaves)
	run.check.Seconds = time.Since(begin).Seconds()
	if len(c.runs) > 1 {
		run.check.Name = "conform/" + logs.path
	}
	c.settle(&run.check, run.result.Account)
	run.result.Status, run.result.Reason = run.check.Status, run.check.Reason
	return run, nil
}

func (c conformance) checkOne(args []string) error {
	c.report.Details = true
	run, err := c.judge(c.runs[0], args, c.options)
	if err != nil {
		return err
	}
	run.check.Seconds = time.Since(c.report.Begin).Seconds()
	c.report.Add(run.check) // The verdict does not wait for the explanation.
	return c.explain(run, nil)
}

// judgeAll validates each run. After an error it returns the earlier runs.
func (c conformance) judgeAll(options validate.Options) (runs []judged, err error) {
	for i, logs := range c.runs {
		c.report.Bar.Show("runs", i, len(c.runs))
		run, err := c.judge(logs, logs.arguments(), options)
		if err != nil {
			return runs, err
		}
		runs = append(runs, run)
	}
	return runs, nil
}

// checkEach reports several runs by cause. After an error it still reports the earlier runs.
func (c conformance) checkEach() error {
	c.report.Quiet = true
	all, options := newAllRuns(), c.options
	options.IsBrief, options.Progress = true, func(int, int) {}
	options.OtherRunHasPlainStep = true
	runs, err := c.judgeAll(options)
	hasPlainStep := func(run judged) bool { return run.result.HasPlainStep }
	if err == nil && len(options.Ignored) > 0 && !slices.ContainsFunc(runs, hasPlainStep) {
		options.OtherRunHasPlainStep = false
		runs, err = c.judgeAll(options)
	}
	for _, run := range runs {
		all.add(run)
		c.report.Add(run.check)
	}
	all.sort()
	options.IsBrief = false
	for i, cause := range all.causes {
		if err == nil && (!c.report.JSON || i == 0) {
			var full judged
			logs := cause.shortest.logRun
			if full, err = c.judge(logs, logs.arguments(), options); err == nil {
				cause.shortest = full
			}
		}
	}
	c.report.Causes, c.report.Quiet = all.json(), false
	if !c.report.JSON && all.count > 0 {
		all.print(c.report, c.spec, options.Ignored)
	}
	if err != nil {
		return err
	} else if len(all.causes) > 0 {
		return c.explain(all.causes[0].shortest, all)
	}
	return c.explain(runs[0], all)
}

// explain adds the explanation of a run to its check in JSON, and writes the page of --html. The
// evaluator may be unusable afterwards. all is nil unless the run is one of several.
func (c conformance) explain(run judged, all *allRuns) error {
	if c.html == "" && !c.report.JSON {
		return nil
	}
	e, page := validate.Explain(c.spec, run.result)
	if all != nil {
		all.addToPage(&page, run)
	}
	write := func(w io.Writer) error { return validate.WritePage(w, page, run.result) }
	if e != nil {
		write = func(w io.Writer) error { return e.WritePage(w, page) }
		checks := c.report.Checks
		i := slices.IndexFunc(checks, func(k runner.Check) bool { return k.Name == run.check.Name })
		checks[i].Counterexamples, _ = json.Marshal([]map[string]any{{"explanation": e}}) // It is text.
	}
	if c.html == "" {
		return nil
	}
	return c.tool.WriteOutput(c.command.Context(), c.html, c.spec.RelocateOutput(write))
}

// findIgnored resolves the names of --ignore.
func (o *ownConform) findIgnored(outline *stepper.Outline) error {
	for _, name := range lists.Unique(o.ignored) {
		guard, err := outline.FindGuard(name)
		if err != nil {
			return fmt.Errorf("--ignore %s: %w", name, err)
		}
		o.options.Ignored = append(o.options.Ignored, guard)
	}
	return nil
}

// read reads the mapping and the logs.
func (o *ownConform) read(files []string, outline *stepper.Outline) ([]*steplog.Log, error) {
	for _, action := range o.options.Unlogged {
		if _, known := outline.Actions[action]; !known {
			return nil, fmt.Errorf("--unlogged: %w", outline.UnknownAction(action))
		}
	}
	if o.mapPath != "" {
		var err error
		if o.mapping, err = mapfile.Read(o.mapPath); err != nil {
			return nil, fmt.Errorf("--map: %w", err)
		}
		for _, rule := range o.mapping.Rules {
			o.mapsUnlogged = o.mapsUnlogged || rule.Unlogged != nil
		}
	}
	logs, err := readLogs(files, outline, o.mapping)
	o.account = o.mapping.Account(&outline.Vocabulary)
	for _, log := range logs {
		if err := o.refuse(&log.Unused); err != nil {
			return nil, err
		}
		for _, e := range log.Events {
			if o.isWhole {
				steplog.MarkWhole(e.State)
			}
		}
	}
	return logs, err
}

// events returns the lines of all runs.
func (o *ownConform) events() (events []*steplog.Event) {
	for _, log := range logsOf(o.runs) {
		events = append(events, log.Events...)
	}
	return events
}

// accountForFlags lists the flags that have nothing to act on. Package validate lists those that
// concern clocks.
func (o *ownConform) accountForFlags(command *cobra.Command) {
	events := o.events()
	hasState := func(e *steplog.Event) bool { return len(e.State) > 0 }
	if o.isWhole && !slices.ContainsFunc(events, hasState) {
		o.account.Enter("flag", "--whole", "").
			Leave(`no line has a "state"; log one, or leave the flag out`)
	}
	if command.Flags().Changed("gap") && len(o.options.Unlogged) == 0 && !o.mapsUnlogged {
		o.account.Enter("flag", "--gap", "").
			Leave("no action may occur without a line; add --unlogged, or leave the flag out")
	}
}

// collect gives each constant of --collect the members that the logs have.
func (o *ownConform) collect(spec *stepper.Spec, outline *stepper.Outline) error {
	events := o.events()
	for _, constant := range lists.Unique(o.collected) {
		if err := spec.Collect(outline, constant, events, &o.account); err != nil {
			return fmt.Errorf("--collect %s: %w", constant, err)
		}
	}
	return nil
}

func withResult(c runner.Check, result *validate.Result, leaves []string) runner.Check {
	c.Status, c.Reason, c.Detail = result.Status, result.Reason, detail(result.Details)
	c.Figures[runner.FigureEvents] = float64(result.Steps)
	countActions(&c, leaves, result.Worth.Occurred)
	c.Seen = map[string]map[string]int{
		"logged actions": result.Worth.Logged, "logged variables": result.Worth.Given,
		"ignored fields": result.Worth.Ignored,
	}
	if len(result.Needed) > 0 {
		c.Seen["ignored guards"] = result.Needed
	}
	for guard, actions := range result.NeededBy { //nolint:maporder // It fills a map.
		c.Seen["actions that needed "+guard] = actions
	}
	return c
}
