package command

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/viewstamp/viewstamp/internal/input"
	"github.com/viewstamp/viewstamp/model/explore"
)

// The exit statuses.
const (
	passed = iota
	failed
	usage
	undecided
)

// Main parses the command line, checks the model and exits. It calls build after parsing, so
// the model may depend on flags that the program has defined with package flag.
func Main[S any, A explore.Action](build func() explore.Model[S, A]) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	status := Run(ctx, flag.CommandLine, os.Args[1:], os.Stdout, os.Stderr, build)
	stop()
	os.Exit(status)
}

// Run is [Main] with its environment as arguments. It adds its flags to the set, and returns the
// exit status.
func Run[S any, A explore.Action](
	ctx context.Context, flags *flag.FlagSet, args []string, stdout, stderr io.Writer,
	build func() explore.Model[S, A],
) int {
	flags.SetOutput(stderr)
	s, err := parse(flags, args)
	switch {
	case errors.Is(err, flag.ErrHelp):
		return passed
	case errors.Is(err, errPrinted):
		return usage
	}
	status := usage
	if err == nil {
		r := run[S, A]{settings: s, model: build(), report: stdout, stderr: stderr}
		if s.exportsToStdout() {
			r.report = stderr
		}
		status, err = r.check(ctx, stdout)
	}
	if err != nil {
		fmt.Fprintf(stderr, "%s: %v\n", flags.Name(), err)
		return usage
	}
	return status
}

// run is one check of a model.
type run[S any, A explore.Action] struct {
	*settings
	model          explore.Model[S, A]
	report, stderr io.Writer
}

func (r run[S, A]) check(ctx context.Context, stdout io.Writer) (int, error) {
	if r.model.Canonical == nil && r.tla+r.itf+r.replay != "" {
		return usage, errors.New("--tla, --itf and --replay need the model's Canonical function")
	}
	if r.time > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, r.time)
		defer cancel()
	}
	search := r.exhaust
	if r.simulate {
		search = r.walk
	} else if r.replay != "" {
		search = r.follow
	}
	violation, status, err := search(ctx)
	if err != nil {
		return usage, err
	}
	if violation != nil {
		status = failed
		if err := explore.Print(r.report, r.model, violation); err != nil {
			return usage, err
		}
		if err := r.export(violation.Path, stdout); err != nil {
			return usage, err
		}
	} else if status == passed && len(r.model.Always) == 0 {
		status = undecided
		fmt.Fprintln(r.report, "the model has no invariant, so nothing was checked")
	}
	verdicts := [...]string{passed: "PASSED", failed: "FAILED", undecided: "UNDECIDED"}
	fmt.Fprintln(r.report, verdicts[status])
	return status, nil
}

func (r run[S, A]) exhaust(ctx context.Context) (*explore.Violation[S, A], int, error) {
	options, last := r.options, time.Now() //nolint:forbidigo // Only paces the progress lines.
	options.Progress = func(p explore.Progress) {
		if now := time.Now(); r.progress > 0 && now.Sub(last) >= r.progress { //nolint:forbidigo // Same.
			last = now
			fmt.Fprintf(r.stderr, "depth %d: %d states, %d queued\n", p.Depth, p.Distinct, p.Queue)
		}
	}
	result, err := explore.Check(ctx, r.model, options)
	if err != nil {
		return nil, usage, err
	}
	fmt.Fprintf(r.report, "%s: %d states, %d transitions, depth %d\n", result.Model,
		result.Distinct, result.Transitions, result.Depth)
	switch {
	case result.Violation != nil:
		return result.Violation, failed, nil
	case !result.Complete:
		next := "use --save FILE to keep such a search"
		if result.Saved {
			next = "continue with --resume " + options.SaveTo
		}
		fmt.Fprintf(r.report, "stopped by %v with %d states queued; %s\n", result.Stop,
			result.Waiting, next)
		return nil, undecided, nil
	case len(result.Unreached()) > 0:
		fmt.Fprintf(r.report, "never reached: %s\n", strings.Join(result.Unreached(), "; "))
		return nil, failed, nil
	}
	return nil, passed, nil
}

func (r run[S, A]) walk(ctx context.Context) (*explore.Violation[S, A], int, error) {
	random := rand.New(rand.NewPCG(r.seed, 0)) //nolint:forbidigo // Seeded by the user.
	s, err := explore.Simulate(ctx, r.model.Unreduced(), random, r.walks, r.steps)
	if err != nil {
		return nil, usage, err
	}
	fmt.Fprintf(r.report, "%s: %d random walks, %d steps\n", r.model.Name, s.Walks, s.Steps)
	if s.Violation == nil {
		fmt.Fprintln(r.report, "found no violation, but random walks do not visit every state")
	}
	return s.Violation, undecided, nil
}

func (r run[S, A]) follow(context.Context) (*explore.Violation[S, A], int, error) {
	text, err := input.ReadFile(r.replay)
	if err != nil {
		return nil, usage, fmt.Errorf("--replay: %w", err)
	}
	path, err := explore.ReadITF(strings.NewReader(text), r.model.Unreduced())
	if err != nil {
		return nil, usage, fmt.Errorf("--replay %s: %w", r.replay, err)
	}
	fmt.Fprintf(r.report, "%s: replayed %d states\n", r.model.Name, len(path))
	return explore.FirstViolation(r.model, path), passed, nil
}
