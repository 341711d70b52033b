package behave

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/util/child"
)

// Program is the system under test.
type Program interface {
	// Apply sends an input and returns the fields of the answer. The input Init begins a new run.
	// A *[CrashError] is a failure of the system. Any other error ends the test.
	Apply(input *steplog.Event) (map[string]any, error)
	// End follows the last input of a run that has not failed. Its errors are those of Apply.
	End() error
}

// ErrMisfit says that a program was not called, because its types cannot hold an argument. That is
// how an unsigned parameter refuses the forbidden input -1.
var ErrMisfit = errors.New("does not fit the type")

// CrashError reports that a program has exited or stopped answering.
type CrashError struct {
	Cause error
	// Stderr is the end of the program's standard error, in lines to append to a message.
	Stderr string
}

// Error returns the cause.
func (e *CrashError) Error() string { return e.Cause.Error() }

// Command is a [Program] that runs in the shell. It starts at the first input, and again after a
// crash. The caller must call [Command.Close].
type Command struct {
	start func() (*child.Process, error)
	// limit is the time for one answer.
	limit time.Duration
	// process is nil while the program is not running.
	process *child.Process
}

// NewCommand returns a program that is killed when ctx ends.
func NewCommand(ctx context.Context, line string, limit time.Duration) *Command {
	return &Command{limit: limit, start: func() (*child.Process, error) {
		if err := context.Cause(ctx); err != nil {
			return nil, err
		}
		return child.Start(ctx, child.Shell(line), nil)
	}}
}

// startFactor lengthens the time for the first answer, which may have to wait for a compiler.
const startFactor = 6

// Apply implements [Program].
func (c *Command) Apply(input *steplog.Event) (_ map[string]any, err error) {
	limit, isFirst := c.limit, c.process == nil
	if isFirst {
		c.process, err = c.start()
		if err != nil {
			return nil, fmt.Errorf("--exec: %w", err)
		}
		limit *= startFactor
	}
	line, err := c.process.Ask([]byte(inputLine(input)), limit)
	if err != nil {
		c.process.Kill()
		crash := &CrashError{err, c.process.Stderr()}
		c.process = nil
		if isFirst {
			return nil, fmt.Errorf("--exec: %w%s", err, crash.Stderr)
		}
		return nil, crash
	}
	value, size, err := steplog.Decode(line)
	fields, isObject := value.(map[string]any)
	if err != nil || !isObject {
		return nil, fmt.Errorf(`the program answered %q, expected {"state":{...}}; standard output is `+
			"for answers only, so log to standard error", child.Excerpt(line))
	}
	return fields, multierr.Combine(child.Surplus(line[size:]), child.Surplus(c.process.Unread()))
}

// End implements [Program]. The next Init is the only sign of it that a command gets.
func (c *Command) End() error { return nil }

// inputLine returns what the program reads. Only Init has the state, and "args" is always there.
func inputLine(e *steplog.Event) string {
	input := map[string]any{"action": e.Action, "args": append([]any{}, e.Args...)}
	if len(e.With) > 0 {
		input["with"] = e.With
	}
	if e.IsInitial {
		state := maps.Clone(e.State)
		for name, value := range state {
			state[name], _ = steplog.Unmarked(value)
		}
		input["action"], input["state"] = steplog.Init, state
	}
	return steplog.Text(input) + "\n"
}

// Close ends the program.
func (c *Command) Close() {
	if c.process != nil {
		c.process.Close()
	}
}
