package command

import (
	"errors"
	"flag"
	"fmt"
	"slices"
	"time"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/util/units"
	"github.com/viewstamp/viewstamp/model/explore"
)

// errPrinted marks an error that package flag has already printed.
var errPrinted = errors.New("invalid flag")

type settings struct {
	options                explore.Options
	time, progress         time.Duration
	tla, itf, mermaid      string
	replay                 []string
	simulate, deadlock     bool
	walks, steps, unlogged int
	seed                   uint64
	// declinesDeadlock is set by an explicit --deadlock=false.
	declinesDeadlock bool
	// skew is nil unless --skew is given.
	skew *time.Duration
}

// parse adds the checker's flags to the program's own, and parses args. The program's flags
// configure the model. Their values become the identity of the search, so that a saved search
// cannot be resumed with other values.
func parse(flags *flag.FlagSet, args []string) (*settings, error) {
	var own []*flag.Flag // The flags that the program has defined.
	flags.VisitAll(func(f *flag.Flag) { own = append(own, f) })
	s := &settings{progress: 5 * time.Second}
	s.define(flags)
	if err := flags.Parse(args); err != nil {
		return nil, multierr.Combine(err, errPrinted)
	}
	for _, f := range own {
		s.options.Identity += fmt.Sprintf("--%s=%s ", f.Name, f.Value)
	}
	flags.Visit(func(f *flag.Flag) {
		if f.Name == "deadlock" {
			s.declinesDeadlock = f.Value.String() == "false"
		}
	})
	o := s.options
	switch {
	case flags.NArg() > 0:
		return nil, fmt.Errorf("found the argument %q, expected only flags; see --help", flags.Arg(0))
	case s.simulate && s.replay != nil:
		return nil, errors.New("--simulate and --replay cannot be combined; choose one")
	case (s.simulate || s.replay != nil) && (o.SaveTo+o.ResumeFrom != "" || o.MemoryMax != 0):
		return nil, errors.New("--save, --resume and --memory apply only to the exhaustive search")
	case (s.simulate || s.replay != nil) && o.MaxDepth != 0:
		return nil, errors.New("--depth bounds the exhaustive search; --steps bounds a random walk")
	case s.replay == nil && s.unlogged != 0:
		return nil, errors.New("--unlogged needs --replay")
	case s.skew != nil && (s.replay == nil || *s.skew < 0):
		return nil, errors.New("--skew needs --replay, and a duration of at least 0")
	case min(s.walks, s.steps) < 1 || min(o.Workers, o.MaxStates, o.MaxDepth, s.unlogged) < 0:
		return nil, errors.New("--walks, --steps, --workers, --states, --depth and --unlogged need a " +
			"positive number")
	}
	return s, nil
}

func (s *settings) define(flags *flag.FlagSet) {
	duration := func(to *time.Duration) func(string) error {
		return func(text string) (err error) { *to, err = units.ParseDuration(text); return err }
	}
	flags.Func("time", "stop as undecided after this `duration`, such as 8h", duration(&s.time))
	flags.Func("progress", "print progress at this `interval`; 0 is never (default 5s)",
		duration(&s.progress))
	flags.Func("memory", "stop as undecided at this `size`, such as 2GiB", func(text string) error {
		size, err := units.ParseSize(text)
		s.options.MemoryMax = size
		return err
	})
	flags.IntVar(&s.options.MaxStates, "states", 0, "stop as undecided after about so many states")
	flags.IntVar(&s.options.Workers, "workers", 0, "number of threads; 0 uses all CPUs")
	flags.StringVar(&s.options.SaveTo, "save", "", "save an unfinished search to this `file`")
	flags.StringVar(&s.options.ResumeFrom, "resume", "", "continue the search saved in this `file`")
	flags.StringVar(&s.tla, "tla", "", "write the counterexample to this `file` as a TLA+ module")
	flags.StringVar(&s.itf, "itf", "", "write the counterexample to this `file` as ITF")
	flags.StringVar(&s.mermaid, "mermaid", "", "write the counterexample to this `file` as Mermaid")
	flags.Func("replay", "validate the trace in this `file`, and do not search; repeat it for the "+
		"log of each node", func(path string) error {
		if path != "" && !slices.Contains(s.replay, path) {
			s.replay = append(s.replay, path)
		}
		return nil
	})
	flags.BoolVar(&s.simulate, "simulate", false, "walk randomly instead of visiting every state")
	flags.IntVar(&s.walks, "walks", 10_000, "with --simulate: number of walks")
	flags.IntVar(&s.steps, "steps", 100, "with --simulate: most steps in a walk")
	flags.Uint64Var(&s.seed, "seed", 1, "with --simulate: the same seed gives the same walks")
	// These flags were added later, so an existing program may already define a flag with one of their
	// names. Each is added only if its name is free.
	later := flag.NewFlagSet("", flag.ContinueOnError)
	later.BoolVar(&s.deadlock, "deadlock", false,
		"fail on a state without a successor, unless the model declares it final; "+
			"the default is true if the model has Final")
	later.IntVar(&s.options.MaxDepth, "depth", 0, "stop as undecided after paths of so many states")
	later.IntVar(&s.unlogged, "unlogged", 0, "with --replay: most unrecorded steps before an entry")
	later.Func("skew", "with --replay: the wall clocks of two nodes differ by at most this `duration`",
		func(text string) error {
			s.skew = new(time.Duration)
			return duration(s.skew)(text)
		})
	later.VisitAll(func(f *flag.Flag) {
		if flags.Lookup(f.Name) == nil {
			flags.Var(f.Value, f.Name, f.Usage)
		}
	})
}

func (s *settings) exportsToStdout() bool {
	return s.tla == "-" || s.itf == "-" || s.mermaid == "-"
}
