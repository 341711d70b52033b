package mutants

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"
)

const (
	// AtOnceMax bounds the mutants that are built and run at once.
	AtOnceMax = 2
	// hangMax ends a build or a run that hangs. No mutant counts as caught because of it, so it is
	// far above what either takes on a busy machine.
	hangMax = 10 * time.Minute
)

// Outcome is what trying a mutant came to.
type Outcome uint8

// The outcomes.
const (
	// Caught: the command fails as the patch says, and passes without it.
	Caught Outcome = iota + 1
	// Survived: the command passes on the mutant.
	Survived
	// Elsewhere: it fails, but not as the patch says.
	Elsewhere
	// Broken: there is no verdict on the mutant, since the patch does not apply, the mutant does
	// not compile, or the command fails without it.
	Broken
	// Ended: the time was over, or the caller's context.
	Ended
)

// Verdict is what trying a mutant came to, and why.
type Verdict struct {
	Outcome Outcome
	// Reason says in one line what was found and expected; empty if Caught.
	Reason string
	// Output is what the failing command printed, for people.
	Output string
	// CPU is what building and running the mutant took, the command without it left out.
	CPU time.Duration
}

// Runner builds and tries mutants of one source tree. Any number of goroutines may use it.
type Runner struct {
	root, tool string
	slots      chan struct{}
	runMax     time.Duration // Bounds the time of one run.

	mu sync.Mutex
	// temporary is the folder of all that is built; empty as long as nothing is.
	temporary string
	// outcomes are those of builds and runs without a patch, each of which is done once.
	outcomes map[string]func() error
	cpu      time.Duration
}

// NewRunner returns a runner for the tree at root. Close it when something was tried.
//
// Errors: [*Unavailable] where there is no Go tool.
func NewRunner(root string) (*Runner, error) {
	tool, err := exec.LookPath("go")
	if err != nil {
		return nil, &Unavailable{"the Go tool, which builds the mutants, is not in PATH"}
	}
	return &Runner{
		root: root, tool: tool, slots: make(chan struct{}, AtOnceMax), runMax: hangMax,
		outcomes: map[string]func() error{},
	}, nil
}

// Close removes what was built.
func (r *Runner) Close() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.temporary == "" {
		return nil
	}
	if err := os.RemoveAll(r.temporary); err != nil {
		return fmt.Errorf("remove built mutants: %w", err)
	}
	return nil
}

// CPU is what all builds and runs have taken so far.
func (r *Runner) CPU() time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.cpu
}

// Try builds a mutant and runs the command that is to fail on it. It waits while [AtOnceMax]
// others are tried.
func (r *Runner) Try(ctx context.Context, p Patch) Verdict {
	without := func() error { return r.passesWithout(ctx, p.Catch) }
	return r.try(ctx, p, p.Catch.target(), without, func(program string) (Verdict, result) {
		ran := r.run(ctx, p.Catch, program)
		return p.judge(ctx, ran), ran
	})
}

// try builds a target with a patch, once a slot is free, and has run judge the program. Before the
// build it calls without, which reports what fails without the patch.
func (r *Runner) try(
	ctx context.Context, p Patch, t target, without func() error,
	run func(program string) (Verdict, result),
) Verdict {
	select {
	case r.slots <- struct{}{}:
	case <-ctx.Done():
		return broken(ctx, nil)
	}
	defer func() { <-r.slots }()
	folder, err := r.folder(p)
	if err != nil {
		return broken(ctx, err)
	}
	defer func() { _ = os.RemoveAll(folder) }() // Close removes what is left.
	overlay, err := r.overlay(folder, p)
	if err != nil {
		return broken(ctx, err)
	}
	if err := without(); err != nil {
		return broken(ctx, fmt.Errorf("without the patch: %w", err))
	}
	program := filepath.Join(folder, "mutant")
	if t.folder == hunter {
		program = filepath.Join(folder, "seeds")
	}
	built, err := r.build(ctx, t, program, overlay)
	if err != nil {
		return broken(ctx, err)
	}
	v, ran := run(program)
	v.CPU = built.cpu + ran.cpu
	return v
}

// folder makes a folder for a mutant.
func (r *Runner) folder(p Patch) (string, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	var err error
	if r.temporary == "" {
		r.temporary, err = os.MkdirTemp("", "viewstamp-mutants-")
		if err != nil {
			return "", fmt.Errorf("make a folder for mutants: %w", err)
		}
	}
	folder, err := os.MkdirTemp(r.temporary, p.Name+"-")
	if err != nil {
		return "", fmt.Errorf("make a folder for a mutant: %w", err)
	}
	return folder, nil
}

func broken(ctx context.Context, err error) Verdict {
	if ctx.Err() != nil {
		return Verdict{Outcome: Ended, Reason: context.Cause(ctx).Error()}
	}
	return Verdict{Outcome: Broken, Reason: err.Error()}
}

// passesWithout says why a command does not pass on the tree as it is. It is run once.
func (r *Runner) passesWithout(ctx context.Context, c Catch) error {
	return r.unpatched(ctx, c.target(), c.String(), func(program string) error {
		return c.passed(r.run(ctx, c, program))
	})
}

// unpatched builds a target without a patch and has run judge the program. Each target is built
// once, and each command is judged once.
func (r *Runner) unpatched(
	ctx context.Context, t target, command string, run func(program string) error,
) error {
	program := filepath.Join(r.temporary, "program"+strings.ReplaceAll(t.folder, "/", "-"))
	err := r.once(program, func() error {
		_, err := r.build(ctx, t, program, "")
		return err
	})
	if err != nil {
		return err
	}
	return r.once(command, func() error { return run(program) })
}

// once returns the result of the first function that was given for the key.
func (r *Runner) once(key string, do func() error) error {
	r.mu.Lock()
	if r.outcomes[key] == nil {
		r.outcomes[key] = sync.OnceValue(do)
	}
	do = r.outcomes[key]
	r.mu.Unlock()
	return do()
}
