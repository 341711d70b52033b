package vsrtest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/viewstamp/viewstamp/internal/judge/states"
	"github.com/viewstamp/viewstamp/internal/util/child"
)

// Process is a [Node] that runs as a separate program, and exchanges JSON lines with the tester. It
// is not safe for concurrent use.
type Process struct {
	program *child.Process
	start   func() (*child.Process, error)
	// limit is the time for one answer.
	limit time.Duration
	// inputs counts the inputs that the program has had since it was last started.
	inputs int
	// failed is set once the program has been ended after an error.
	failed bool
	buffer []byte
}

// Command starts a command line in the system's shell. The program must answer each input within
// limit, and the first one within twice that. Its standard error is copied to stderr unless that
// is nil. The program is killed when ctx ends. The caller must call [Process.Close].
func Command(
	ctx context.Context, line string, limit time.Duration, stderr io.Writer,
) (*Process, error) {
	p := &Process{limit: limit, start: func() (*child.Process, error) {
		program, err := child.Start(ctx, child.Shell(line), stderr)
		if err != nil {
			return nil, fmt.Errorf("start %q: %w", line, err)
		}
		return program, nil
	}}
	var err error
	p.program, err = p.start()
	if err != nil {
		return nil, err
	}
	return p, nil
}

// Close ends the program's input, and kills the program if it has not exited a second later. It
// returns an error if the program had printed more answers than it had inputs.
func (p *Process) Close() error {
	if p.failed {
		return nil
	}
	// Unread output counts as an extra answer only if it has a state.
	if rest := p.program.Close(); bytes.Contains(rest, []byte(`"state"`)) {
		return child.Surplus(rest)
	}
	return nil
}

// Handle writes the input as one line and reads one line back. After an error, Handle kills the
// program. The next [Init] starts it again.
func (p *Process) Handle(in Input) (Output, error) {
	if p.failed && in.Type == Init {
		fresh, err := p.start()
		if err != nil {
			return Output{}, err
		}
		p.program, p.inputs, p.failed = fresh, 0, false
	}
	out, err := p.exchange(in)
	p.inputs++
	if err == nil {
		return out, nil
	}
	p.failed = true
	p.program.Kill()
	if crash, ok := errors.AsType[*crashError](err); ok {
		crash.trace = p.program.Stderr()
		return Output{}, crash
	}
	return Output{}, fmt.Errorf("%w%s", err, p.program.Stderr())
}

// exchange sends one input and reads its answer. The first answer may take twice as long, because
// the program has to start. An unexpected exit is returned as a *crashError.
func (p *Process) exchange(in Input) (Output, error) {
	limit := p.limit
	if p.inputs == 0 {
		limit *= 2
	}
	p.buffer = append(in.appendJSON(p.buffer[:0]), '\n')
	line, err := p.program.Ask(p.buffer, limit)
	if exit, ok := errors.AsType[*child.ExitError](err); ok {
		// An exit at the first input, or a clean exit after one answer, shows a program that does not
		// loop over its input. That is an error of the setup, and not a crash of the replica.
		if p.inputs == 0 || p.inputs == 1 && exit.State.Success() {
			return Output{}, fmt.Errorf("%w; it must keep reading until its input ends", err)
		}
		return Output{}, &crashError{cause: err.Error()}
	} else if err != nil {
		return Output{}, err
	}
	out, err := parseOutput(line, in.Type == Init)
	if err != nil {
		return Output{}, fmt.Errorf("%w\nanswer: %s", err, child.Excerpt(line))
	}
	return out, child.Surplus(p.program.Unread())
}

func parseOutput(line []byte, initial bool) (Output, error) {
	var answer struct {
		Send []struct {
			To      *int            `json:"to"`
			Kind    string          `json:"kind"`
			Message json.RawMessage `json:"message"`
		} `json:"send"`
		Replies    []Reply      `json:"replies"`
		State      *states.Wire `json:"state"`
		MaxClients int          `json:"max_clients"`
		// Damage is decoded later, because a program that was written before this field existed may use
		// the name for something else.
		Damage json.RawMessage `json:"damage"`
	}
	if err := states.Decode(line, &answer); errors.Is(err, states.ErrSyntax) {
		return Output{}, fmt.Errorf("%w; standard output is for answers only, so log to standard "+
			"error", err)
	} else if err != nil {
		return Output{}, err
	}
	out := Output{Replies: answer.Replies, State: State{Status: Normal}, MaxClients: answer.MaxClients}
	// A "damage" that is a list of something else is probably a mistaken offer, and is an error. Any
	// other value that cannot be decoded is ignored.
	if initial && answer.Damage != nil && json.Unmarshal(answer.Damage, &out.Damage) != nil {
		if states.IsList(answer.Damage) {
			return Output{}, errors.New(`"damage" is not a list of strings; expected kinds such as ` +
				`["body","tail","disk"]; rename the field if it means something else`)
		}
		out.Damage, out.ignored = nil, []string{"damage"}
	}
	for _, m := range answer.Send {
		if m.To == nil {
			return Output{}, errors.New(`a message has no "to"; send one message for each receiver`)
		}
		out.Send = append(out.Send, Message{To: *m.To, Kind: m.Kind, Message: m.Message})
	}
	if answer.State == nil {
		if initial {
			return out, nil
		}
		return Output{}, errors.New(`the answer has no "state"; report it after every input`)
	}
	state, err := answer.State.State()
	out.State, out.ignored = State(state), append(out.ignored, answer.State.Ignored()...)
	return out, err
}
