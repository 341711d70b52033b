package provecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/builtin"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/tla/pluscal"
	"github.com/viewstamp/viewstamp/internal/tla/prove"
	"github.com/viewstamp/viewstamp/internal/tla/specdir"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/util/input"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

const help = `Have Z3 check the proof in MODULEProof.tla, or in every proof module: an inductive
invariant for safety, and a rank for each liveness theorem. A failure shows a small
counterexample. This needs Java and z3.

SPEC is your module, its proof module, its cfg or their folder. MODULE is the name of a built-in
module, or of one in the folder of --spec. A module of yours comes before a built-in one of the
same name.

With --infer, the proof module needs only Scope and Safety. The command searches for an inductive
invariant, writes it into that module, and then checks the proof as usual.

TLC then confirms the proof on up to three small instances of Scope. It checks the invariant, the
axioms, the properties and the theorems on your own text, and the prover's translation must take
the same steps as TLC. If TLC cannot run any instance, the report says that the proof is
unconfirmed.`

// limitMax is the largest resource limit that Z3 accepts.
const limitMax = 1<<32 - 1

// sizeMax is the largest value of --size.
const sizeMax = 20

// statesMax is the largest value of --confirm. The states of an instance are kept in memory.
const statesMax = 100_000

type request struct {
	folder, only string
	states       int // The value of --confirm.
	options      prove.Options
	// libraries has the values of --library.
	libraries []string
	// infers is the value of --infer.
	infers bool
	// patience is the value of --time.
	patience time.Duration
	// timeEach is the part of it that each module gets.
	timeEach time.Duration
}

// Command returns "viewstamp prove".
func Command(env *cli.Env) *cobra.Command {
	command := &cobra.Command{
		Use:   "prove [SPEC | MODULE...]",
		Short: "prove safety and liveness for any number of replicas",
		Long: cli.Long(help,
			"viewstamp prove Lock.tla",
			"viewstamp prove Lock.tla --infer",
			"viewstamp prove my-folder",
			"viewstamp prove VSR"),
		Args: cobra.ArbitraryArgs,
	}
	var q request
	flags := command.Flags()
	flags.StringVar(&q.folder, "spec", "", "prove the module, or the folder, at this `path`")
	flags.StringArrayVar(&q.libraries, "library", nil, specdir.LibraryHelp)
	flags.StringSliceVar(&q.options.Bugs, "bug", nil, "switch this `mutant` on")
	flags.StringVar(&q.only, "only", "", "check only the obligations that match this `regexp`")
	flags.IntVar(&q.options.Seed, "seed", 0, "the solver's random seed")
	flags.IntVar(&q.options.Limit, "limit", prove.DefaultLimit,
		"the solver's resource limit for each obligation")
	flags.IntVar(&q.options.Size, "size", prove.DefaultSize,
		"the most elements of a set in a search for an example or a counterexample")
	flags.IntVar(&q.states, "confirm", prove.DefaultStates,
		"the most `states` of each instance that TLC checks; 0 leaves the proof unconfirmed")
	flags.StringVar(&q.options.Dump, "dump", "", "write the solver's input files to this `folder`")
	flags.BoolVar(&q.infers, "infer", false,
		"search for an inductive invariant, and write it into the proof module")
	flags.DurationVar(&q.patience, "time", prove.DefaultInferTime,
		"with --infer: end the command after this time, and keep what the search has found")
	asJSON := cli.JSONFlag(flags)
	command.RunE = func(command *cobra.Command, args []string) error {
		names, err := q.takePaths(args)
		if err != nil {
			return cli.Usage(command, "%v", err)
		}
		if err := q.checkInference(flags.Changed("time")); err != nil {
			return cli.Usage(command, "%v", err)
		}
		files, modules, err := q.read(names)
		if err != nil {
			return cli.Usage(command, "%v", err)
		}
		report := env.NewReport("prove", *asJSON)
		report.Details = true
		return q.run(command.Context(), report, files, modules)
	}
	return command
}

// read checks the request, and returns the files and the modules to prove.
func (q *request) read(args []string) (files map[string][]byte, modules []string, err error) {
	if q.options.Limit < 1 || int64(q.options.Limit) > limitMax {
		return nil, nil, fmt.Errorf("--limit %d: expected 1 to %d", q.options.Limit, int64(limitMax))
	}
	if q.options.Seed < 0 || int64(q.options.Seed) > limitMax {
		return nil, nil, fmt.Errorf("--seed %d: expected 0 to %d", q.options.Seed, int64(limitMax))
	}
	if q.options.Size < 1 || q.options.Size > sizeMax {
		return nil, nil, fmt.Errorf("--size %d: expected 1 to %d", q.options.Size, sizeMax)
	}
	if q.states < 0 || q.states > statesMax {
		return nil, nil, fmt.Errorf("--confirm %d: expected 0 to %d", q.states, statesMax)
	}
	q.options.States = cmp.Or(q.states, -1)
	q.options.Only, err = regexp.Compile(q.only)
	if err != nil {
		return nil, nil, fmt.Errorf("--only: %w", err)
	}
	if files, err = readModules(q.folder); err != nil {
		return nil, nil, err
	}
	modules = prove.Proved(files)
	if len(modules) == 0 {
		return nil, nil, fmt.Errorf("--spec %s: found no proof, expected a file like MyModule%s.tla "+
			"that extends MyModule; with --infer it needs only Scope and Safety", q.folder, prove.Suffix)
	}
	if err := q.addLibraries(files); err != nil {
		return nil, nil, err
	}
	if len(args) > 0 {
		if modules, err = pick(args, modules); err != nil {
			return nil, nil, err
		}
	}
	if len(modules) > 1 && (len(q.options.Bugs) > 0 || q.options.Dump != "") {
		return nil, nil, fmt.Errorf("--bug and --dump need a module; name one of %s",
			strings.Join(modules, ", "))
	}
	if q.options.Dump != "" {
		err = os.MkdirAll(q.options.Dump, 0o755)
	}
	return files, modules, err
}

// addLibraries adds the modules that the folder's own may import.
func (q *request) addLibraries(files map[string][]byte) error {
	if q.folder == "" && len(q.libraries) > 0 {
		return errors.New("--library needs --spec DIR")
	} else if q.folder == "" {
		return nil
	}
	folder, err := specdir.Read(q.folder, q.libraries)
	if err != nil {
		return err
	}
	for name, text := range folder.Modules {
		if files[name] == nil {
			files[name] = text
		}
	}
	if len(folder.ClassPath) > 1 {
		q.options.ClassPath = folder.ClassPath
	}
	return nil
}

// pick returns the modules that the arguments name, each once.
func pick(args, known []string) (modules []string, err error) {
	for _, arg := range args {
		name := strings.TrimSuffix(strings.TrimSuffix(arg, ".tla"), prove.Suffix)
		module, err := suggest.Pick("module with a proof", name, known)
		if err != nil {
			return nil, err
		}
		modules = append(modules, module)
	}
	return lists.Unique(modules), nil
}

// moduleFile matches the names of the files that can be modules, and not an editor's backups.
var moduleFile = regexp.MustCompile(`^\w*[A-Za-z]\w*\.tla$`)

// readModules returns the embedded modules, or those of a folder and the embedded SetFacts. It adds
// M.cfg if the folder has that file and a proof of M.
func readModules(folder string) (map[string][]byte, error) {
	files := map[string][]byte{}
	for name, text := range spec.Files() {
		if folder == "" && moduleFile.MatchString(name) || name == "SetFacts.tla" {
			files[name] = text
		}
	}
	if folder == "" {
		return files, nil
	}
	entries, err := os.ReadDir(folder)
	if err != nil {
		return nil, fmt.Errorf("--spec: expected a folder of modules: %w", err)
	}
	for _, entry := range entries {
		module, isCfg := strings.CutSuffix(entry.Name(), ".cfg")
		hasProof := isCfg && slices.ContainsFunc(entries, func(other os.DirEntry) bool {
			return other.Name() == module+prove.Suffix+".tla"
		})
		if !hasProof && !moduleFile.MatchString(entry.Name()) {
			continue
		}
		text, err := input.ReadFile(filepath.Join(folder, entry.Name()))
		if err != nil {
			return nil, fmt.Errorf("--spec: %w", err)
		}
		files[entry.Name()] = []byte(strings.ReplaceAll(text, "\r\n", "\n"))
	}
	return files, nil
}

// hashOf returns the hash of a module, and of those of the files that it imports.
func hashOf(files map[string][]byte, module string) string {
	folder := specdir.Folder{Modules: files}
	return spec.SHA256Of(folder.FilesOf(module))
}

func (q *request) run(
	ctx context.Context, report *cli.Report, files map[string][]byte, modules []string,
) (err error) {
	if q.folder == "" {
		proofs := lists.Map(modules, func(module string) string { return module + prove.Suffix })
		const remedy = "add --spec spec to check your files"
		if err := builtin.RefuseEdits(os.DirFS("."), proofs, nil, remedy); err != nil {
			return err
		}
	}
	q.options.Workers, q.options.Suggests = runtime.GOMAXPROCS(0), q.folder != ""
	q.timeEach = q.patience / time.Duration(len(modules))
	copies := specdir.Folder{Modules: files}
	if tools, missing := tlc.Locate(ctx); missing == nil { // Each check reports a missing TLC.
		for i := 0; q.folder != "" && i < len(modules); i++ {
			copies, err = pluscal.Translate(ctx, tools, copies, modules[i]+prove.Suffix, nil)
			if err != nil {
				return err
			}
		}
		report.Relocate = copies.Relocate
		defer report.Afterwards(ctx, tools.PrepareStart)
		if len(modules) > 1 { // A shared JVM pays off from the second module on.
			var release func() error
			q.options.Pooled, release = tools.Pooled()
			defer multierr.AppendFunc(&err, release)
		}
	}
	report.Spec = &cli.Spec{Source: cli.SpecEmbedded, Modules: map[string]string{}}
	if q.folder != "" {
		report.Spec.Source = q.folder
	}
	for _, module := range modules {
		report.Spec.Modules[module+prove.Suffix] = hashOf(files, module+prove.Suffix)
		var mistake error
		job := runner.NewJob("prove/"+module, prove.Engine, q.command(module),
			func(ctx context.Context, c *runner.Check) error {
				err := q.check(ctx, report, copies.Modules, module, c)
				if isMistake(err) {
					mistake = err
				} else if err != nil && ctx.Err() == nil { // A tool or the prover is at fault.
					c.Status, c.Reason = runner.Undecided, runner.OneLine(err.Error())
					return nil
				}
				return err
			})
		report.Bar.Show(job.Name, len(report.Checks), len(modules))
		checks := runner.Run(ctx, []runner.Section{{Jobs: []runner.Job{job}}}, 1, runner.Observer{})
		if mistake != nil {
			report.Bar.Clear()
			return copies.RelocateError(mistake)
		}
		report.Add(checks[0])
	}
	return report.End()
}

// isMistake reports whether the modules are at fault.
func isMistake(err error) bool {
	_, outside := errors.AsType[*prove.InputError](err)
	parse, unparsed := errors.AsType[*tlc.RunError](err)
	return outside || unparsed && parse.BadInput || errors.Is(err, errUnsaved)
}

// command returns the command line that checks one module in the same way.
func (q *request) command(module string) string {
	line := "viewstamp prove " + module
	for _, flag := range [][3]string{
		{"spec", q.folder, ""},
		{"bug", strings.Join(q.options.Bugs, ","), ""},
		{"only", q.only, ""},
		{"seed", fmt.Sprint(q.options.Seed), "0"},
		{"limit", fmt.Sprint(q.options.Limit), fmt.Sprint(prove.DefaultLimit)},
		{"size", fmt.Sprint(q.options.Size), fmt.Sprint(prove.DefaultSize)},
		{"confirm", fmt.Sprint(q.states), fmt.Sprint(prove.DefaultStates)},
		{"time", q.patience.String(), prove.DefaultInferTime.String()},
	} {
		if flag[1] != flag[2] {
			line += " --" + flag[0] + " " + cli.ShellWord(flag[1])
		}
	}
	for _, library := range q.libraries {
		line += " --library " + cli.ShellWord(library)
	}
	if q.infers {
		line += " --infer"
	}
	return line
}
