package vsrtest

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/viewstamp/viewstamp/internal/states"
)

const (
	lineMax   = 16 << 20    // Bytes in a node's answer.
	stderrMax = 2000        // Bytes of a node's standard error that an error shows.
	exitGrace = time.Second // Time for a node to exit after its input has ended.
)

var errNoAnswer = errors.New("no answer")

// Process is a [Node] that is a running program. It is not safe for concurrent use.
type Process struct {
	*child
	start  func() (*child, error)
	failed bool // The child has been ended after an error.
}

// child is one start of a program.
type child struct {
	command *exec.Cmd
	stdin   *os.File
	stdout  *os.File
	lines   *bufio.Reader
	stderr  tail
	limit   time.Duration
	exited  chan struct{}
	release func() bool
	inputs  int // Inputs before the current one.
	buffer  []byte
}

// Command starts a command line in the system's shell. The program must answer each input within
// limit, and the first one within twice that. Its standard error is copied to stderr unless that
// is nil. The program is killed when ctx ends. The caller must call [Process.Close].
func Command(
	ctx context.Context, line string, limit time.Duration, stderr io.Writer,
) (*Process, error) {
	p := &Process{start: func() (*child, error) { return start(ctx, line, limit, stderr) }}
	var err error
	p.child, err = p.start()
	if err != nil {
		return nil, err
	}
	return p, nil
}

func start(
	ctx context.Context, line string, limit time.Duration, stderr io.Writer,
) (*child, error) {
	childIn, stdin, err := os.Pipe()
	if err != nil {
		return nil, fmt.Errorf("start %q: %w", line, err)
	}
	stdout, childOut, err := os.Pipe()
	if err != nil {
		return nil, errors.Join(fmt.Errorf("start %q: %w", line, err), childIn.Close(), stdin.Close())
	}
	p := &child{
		command: shell(line), stdin: stdin, stdout: stdout, limit: limit,
		lines: bufio.NewReaderSize(stdout, 64<<10), exited: make(chan struct{}),
	}
	p.stderr.copy = stderr
	p.command.Stdin, p.command.Stdout, p.command.Stderr = childIn, childOut, &p.stderr
	p.command.WaitDelay = exitGrace
	if err := errors.Join(p.command.Start(), childIn.Close(), childOut.Close()); err != nil {
		return nil, errors.Join(fmt.Errorf("start %q: %w", line, err), stdin.Close(), stdout.Close())
	}
	go func() {
		_ = p.command.Wait() // ProcessState has the outcome.
		close(p.exited)
	}()
	p.release = context.AfterFunc(ctx, p.abort)
	return p, nil
}

// abort kills the program with its children and wakes a Handle that waits for it.
func (p *child) abort() {
	kill(p.command.Process)
	_, _ = p.stdin.Close(), p.stdout.Close() // They may be closed already.
}

// Close ends the program's input, and kills the program if it has not exited a second later. It
// returns an error if the program had printed more answers than it had inputs.
func (p *Process) Close() error {
	if p.release(); p.failed {
		return nil
	}
	_ = p.stdin.Close()                         // It may be closed already.
	timer := time.AfterFunc(exitGrace, p.abort) //nolint:forbidigo // A real process.
	rest, _ := io.ReadAll(io.LimitReader(p.lines, lineMax))
	<-p.exited
	timer.Stop()
	p.abort()
	if bytes.Contains(rest, []byte(`"state"`)) {
		return surplus(rest)
	}
	return nil
}

func surplus(rest []byte) error {
	return fmt.Errorf("the program printed more than one line for an input: %s; "+
		"print exactly one line, and log to standard error", excerpt(rest))
}

// Handle writes the input as one line and reads one line back. An error ends the program. The
// next [Init] starts it again.
func (p *Process) Handle(in Input) (Output, error) {
	if p.failed && in.Type == Init {
		fresh, err := p.start()
		if err != nil {
			return Output{}, err
		}
		p.release()
		p.child, p.failed = fresh, false
	}
	limit := p.limit
	if p.inputs == 0 {
		limit *= 2
	}
	timer := time.AfterFunc(limit, p.abort) //nolint:forbidigo // A real process.
	line, err := p.exchange(in)
	var out Output
	switch late := !timer.Stop(); {
	case late:
		err = fmt.Errorf("%w within %v; print one line for each input and flush standard "+
			"output, or raise --timeout", errNoAnswer, limit)
	case errors.Is(err, bufio.ErrTooLong):
		err = fmt.Errorf("the answer is longer than %d MiB; end each answer with a newline", lineMax>>20)
	case err != nil:
		err = p.ended()
	default:
		if out, err = parseOutput(line, in.Type == Init); err != nil {
			err = fmt.Errorf("%w\nanswer: %s", err, excerpt(line))
		} else if rest, _ := p.lines.Peek(p.lines.Buffered()); len(bytes.TrimSpace(rest)) > 0 {
			err = surplus(rest)
		}
	}
	p.inputs++
	if err != nil {
		p.failed = true
		p.abort()
		<-p.exited
		if crash, ok := errors.AsType[*crashError](err); ok {
			crash.trace = p.stderr.String()
			return Output{}, crash
		}
		return Output{}, fmt.Errorf("%w%s", err, p.stderr.String())
	}
	return out, nil
}

func (p *child) exchange(in Input) ([]byte, error) {
	p.buffer = append(in.appendJSON(p.buffer[:0]), '\n')
	// A program that has exited may have printed why, so the read decides.
	_, _ = p.stdin.Write(p.buffer)
	p.buffer = p.buffer[:0]
	for len(p.buffer) <= lineMax {
		part, err := p.lines.ReadSlice('\n')
		p.buffer = append(p.buffer, part...)
		if !errors.Is(err, bufio.ErrBufferFull) {
			return bytes.TrimPrefix(p.buffer, []byte("\uFEFF")), err
		}
	}
	return nil, bufio.ErrTooLong
}

// ended describes a program whose output has ended.
func (p *child) ended() error {
	select {
	case <-p.exited:
		ended := fmt.Sprintf("the program ended (%v) without an answer", p.command.ProcessState)
		if p.inputs == 0 || p.inputs == 1 && p.command.ProcessState.Success() {
			return errors.New(ended + "; it must keep reading until its input ends")
		}
		return &crashError{cause: ended}
	case <-time.After(2 * exitGrace): //nolint:forbidigo // A real process.
		return errors.New("the program closed its standard output without an answer")
	}
}

// parseOutput reads an answer. The answer to init may leave the state out.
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
	}
	if err := states.Decode(line, &answer); errors.Is(err, states.ErrSyntax) {
		return Output{}, fmt.Errorf("%w; standard output is for answers only, so log to standard "+
			"error", err)
	} else if err != nil {
		return Output{}, err
	}
	out := Output{Replies: answer.Replies, State: State{Status: Normal}, MaxClients: answer.MaxClients}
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
	out.State = State(state)
	return out, err
}

// tail keeps the end of what a program writes to standard error.
type tail struct {
	mutex sync.Mutex
	text  []byte
	copy  io.Writer
}

func (t *tail) Write(b []byte) (int, error) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.text = append(t.text, b...)
	t.text = t.text[max(len(t.text)-stderrMax, 0):]
	if t.copy != nil {
		_, _ = t.copy.Write(b) // A lost log line must not stop the program.
	}
	return len(b), nil
}

func (t *tail) String() string {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	text := strings.TrimSpace(string(t.text))
	if text == "" {
		return ""
	}
	lines := strings.Split(text, "\n")
	for i := range lines {
		lines[i] = printable(strings.TrimRight(lines[i], "\r"))
	}
	return "\nend of its standard error:\n  " + strings.Join(lines, "\n  ")
}

// excerpt is the beginning of a program's text, safe for a terminal.
func excerpt(b []byte) string {
	const shown = 400
	if b = bytes.TrimSpace(b); len(b) > shown {
		return printable(string(b[:shown])) + "..."
	}
	return printable(string(b))
}

func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) || r == '\t' {
			return r
		}
		return '?'
	}, text)
}
