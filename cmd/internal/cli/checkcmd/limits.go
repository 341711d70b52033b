package checkcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/util/input"
	"github.com/viewstamp/viewstamp/internal/util/units"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// limits are the flags of "viewstamp check" that bound a search and keep what it has done.
type limits struct {
	memory       size
	time         time.Duration
	timePerCfg   time.Duration
	save, resume string
}

func (l *limits) flags(flags *pflag.FlagSet) {
	flags.Var(&l.memory, "memory",
		"stop as undecided at this much memory, such as 2GiB; a bare number is bytes")
	flags.DurationVar(&l.time, "time", 0,
		"stop as undecided after this time, such as 30s or 8h; 0 is no limit")
	flags.DurationVar(&l.timePerCfg, "time-per-cfg", 0,
		"stop each cfg of a folder as undecided after this time, and go on to the next; 0 is no limit")
	flags.StringVar(&l.save, "save", "", "save an unfinished search to this file, also on Ctrl-C")
	flags.StringVar(&l.resume, "resume", "", "continue the search saved in this file")
}

// flagOfGoEngine returns one of the given flags that only the Go engine has, or "".
func (l *limits) flagOfGoEngine() string {
	switch {
	case l.save != "":
		return "--save"
	case l.resume != "":
		return "--resume"
	case l.memory != 0:
		return "--memory"
	}
	return ""
}

// refuseLimitsOfTLC refuses the flags of the Go engine if TLC runs. The command that saved a search
// still gives a verdict if a built-in module has lost its Go model.
func (f *checkFlags) refuseLimitsOfTLC(command *cobra.Command, lacksModel bool) error {
	switch flag := f.limits.flagOfGoEngine(); {
	case flag == "" || f.engine == runner.EngineGo:
		return nil
	case !lacksModel:
		return cli.Usage(command, "%s works only with --engine go", flag)
	case f.limits.resume != "" && f.own.spec == "":
		return nil
	default:
		return cli.Usage(command, "%s needs a Go model, but only TLC can check this spec; remove %[1]s",
			flag)
	}
}

// validateLimits refuses limits where they mean nothing.
func (f *checkFlags) validateLimits(command *cobra.Command) error {
	l := f.limits
	flag := l.flagOfGoEngine()
	if l.time < 0 {
		return cli.Usage(command, "--time %v: expected a positive duration", l.time)
	}
	if l.timePerCfg < 0 {
		return cli.Usage(command, "--time-per-cfg %v: expected a positive duration", l.timePerCfg)
	}
	if flag == "" {
		return nil
	}
	if modes := f.modes(); len(modes) > 0 {
		return cli.Usage(command,
			"%s cannot be combined with %s; use it with --cfg or --bug", flag, modes[0])
	}
	if info, err := os.Stat(l.save); l.save != "" && l.save != cli.Dash && err == nil && info.IsDir() {
		return cli.Usage(command, "--save %s is a folder, expected a file", l.save)
	}
	if err := cli.Replaceable(l.save); l.save != "" && l.save != cli.Dash && err != nil {
		return fmt.Errorf("--save %s: %w", l.save, err)
	}
	if l.resume == "" || l.resume == input.Stdin {
		return nil
	}
	switch info, err := os.Stat(l.resume); {
	case err != nil:
		return fmt.Errorf("--resume %s: %w", l.resume, errors.Unwrap(err))
	case info.IsDir():
		return cli.Usage(command, "--resume %s is a folder, expected a file", l.resume)
	}
	return nil
}

// dropOutdatedSearch clears --resume, and says so, if the search must start again.
func (t *tool) dropOutdatedSearch(l *limits, cfg spec.Cfg, bug string) error {
	if l.resume == "" {
		return nil
	}
	reason, err := check.Outdated(l.resume, cfg, bug)
	if err != nil {
		return fmt.Errorf("resume search from %s: %w", l.resume, err)
	}
	if reason != "" {
		fmt.Fprintf(t.Stderr, "viewstamp: %s; searching from the start\n", reason)
		l.resume = ""
	}
	return nil
}

// throughFiles replaces a pipe or "-" in --resume and --save by a temporary file, because the
// search seeks and renames. finish copies a saved search to stdout and removes those files.
func (l *limits) throughFiles(stdout io.Writer) (finish func() error, err error) {
	var remove func()
	l.resume, remove, err = input.Spool(l.resume)
	if err != nil {
		return nil, fmt.Errorf("--resume: %w", err)
	}
	if l.save != cli.Dash {
		return func() error { remove(); return nil }, nil
	}
	folder, err := os.MkdirTemp("", "viewstamp-search-*")
	if err != nil {
		remove()
		return nil, fmt.Errorf("--save: %w", err)
	}
	l.save = filepath.Join(folder, "search")
	return func() error {
		remove()
		file, err := os.Open(l.save)
		if errors.Is(err, fs.ErrNotExist) { // The search finished.
			err = nil
		} else if err == nil {
			_, err = io.Copy(stdout, file)
			err = multierr.Combine(err, file.Close())
		}
		return multierr.Combine(err, os.RemoveAll(folder))
	}, nil
}

// within ends the context at the time limit.
func (l limits) within(ctx context.Context) (context.Context, context.CancelFunc) {
	return l.from(ctx, time.Now())
}

// from is within for a limit that counts from some moment.
func (l limits) from(ctx context.Context, start time.Time) (context.Context, context.CancelFunc) {
	if l.time == 0 {
		return context.WithCancel(ctx)
	}
	cause := fmt.Errorf("the time limit of %v", l.time)
	return context.WithDeadlineCause(ctx, start.Add(l.time), cause)
}

// size is a number of bytes, written with or without a unit.
type size int64

// Set reads "2GiB", "1.5GB" or "1000000".
func (s *size) Set(text string) error {
	n, err := units.ParseSize(text)
	if err == nil && n == 0 {
		return errors.New("expected a size above 0, such as 2GiB")
	}
	*s = size(n)
	return err
}

// String is the size in bytes, empty for none.
func (s *size) String() string {
	if *s == 0 {
		return ""
	}
	return strconv.FormatInt(int64(*s), 10)
}

// Type is what the help calls the value.
func (s *size) Type() string { return "size" }
