package child

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"time"

	"go.uber.org/multierr"
)

const (
	// LineMax is the number of bytes that an answer may have.
	LineMax = 16 << 20
	// exitGrace is the time that a program has to exit after its input has ended.
	exitGrace = time.Second
)

// ErrNoAnswer reports that a program has not answered in time.
var ErrNoAnswer = errors.New("no answer")

// ExitError reports that a program has exited instead of answering.
type ExitError struct{ State *os.ProcessState }

// Error includes the exit status.
func (e *ExitError) Error() string {
	return fmt.Sprintf("the program ended (%v) without an answer", e.State)
}

// Process is one start of a program. It is not safe for concurrent use.
type Process struct {
	command *exec.Cmd
	stdin   *os.File
	stdout  *os.File
	lines   *bufio.Reader
	stderr  tail
	// exited is closed when the program has ended.
	exited chan struct{}
	// release detaches the program from the context.
	release func() bool
	answer  []byte
}

// Start starts a program, which is killed when ctx ends. Its standard error is copied to stderr
// unless that is nil. The caller must call [Process.Close] or [Process.Kill].
func Start(ctx context.Context, command *exec.Cmd, stderr io.Writer) (*Process, error) {
	childIn, stdin, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	stdout, childOut, err := os.Pipe()
	if err != nil {
		return nil, multierr.Combine(err, childIn.Close(), stdin.Close())
	}
	p := &Process{
		command: command, stdin: stdin, stdout: stdout,
		lines: bufio.NewReaderSize(stdout, 64<<10), exited: make(chan struct{}),
	}
	p.stderr.copy = stderr
	isolate(command)
	command.Stdin, command.Stdout, command.Stderr = childIn, childOut, &p.stderr
	command.WaitDelay = exitGrace
	if err := multierr.Combine(command.Start(), childIn.Close(), childOut.Close()); err != nil {
		return nil, multierr.Combine(err, stdin.Close(), stdout.Close())
	}
	go func() {
		_ = command.Wait() // ProcessState has the outcome.
		close(p.exited)
	}()
	p.release = context.AfterFunc(ctx, p.abort)
	return p, nil
}

// abort kills the program with its children and wakes an Ask that waits for it.
func (p *Process) abort() {
	kill(p.command.Process)
	_, _ = p.stdin.Close(), p.stdout.Close() // They may be closed already.
}

// Kill ends the program and waits for it.
func (p *Process) Kill() {
	p.release()
	p.abort()
	<-p.exited
}

// Close ends the program's input, and kills the program if it has not exited a second later. It
// returns the output that was not read.
func (p *Process) Close() []byte {
	_ = p.stdin.Close()                         // It may be closed already.
	timer := time.AfterFunc(exitGrace, p.abort) //nolint:forbidigo // A real process.
	rest, _ := io.ReadAll(io.LimitReader(p.lines, LineMax))
	<-p.exited
	timer.Stop()
	p.Kill()
	return rest
}

// Ask writes a line, which must end in a newline, and returns the next line of output. The answer
// is valid until the next call. After an error the caller must call [Process.Kill].
func (p *Process) Ask(line []byte, limit time.Duration) ([]byte, error) {
	timer := time.AfterFunc(limit, p.abort) //nolint:forbidigo // A real process.
	// A program that has exited may have printed why, so the read decides.
	_, _ = p.stdin.Write(line)
	answer, err := p.read()
	switch late := !timer.Stop(); {
	case late:
		return nil, fmt.Errorf("%w within %v; print one line for each input and flush standard "+
			"output, or raise --timeout", ErrNoAnswer, limit)
	case errors.Is(err, bufio.ErrTooLong):
		return nil, fmt.Errorf("the answer is longer than %d MiB; end each answer with a newline",
			LineMax>>20)
	case err != nil:
		return nil, p.ended()
	}
	return answer, nil
}

func (p *Process) read() ([]byte, error) {
	p.answer = p.answer[:0]
	for len(p.answer) <= LineMax {
		part, err := p.lines.ReadSlice('\n')
		p.answer = append(p.answer, part...)
		if !errors.Is(err, bufio.ErrBufferFull) {
			return bytes.TrimPrefix(p.answer, []byte("\uFEFF")), err
		}
	}
	return nil, bufio.ErrTooLong
}

// ended describes a program whose output has ended.
func (p *Process) ended() error {
	select {
	case <-p.exited:
		return &ExitError{p.command.ProcessState}
	case <-time.After(2 * exitGrace): //nolint:forbidigo // A real process.
		return errors.New("the program closed its standard output without an answer")
	}
}

// Unread returns the output that has already arrived behind the last answer.
func (p *Process) Unread() []byte {
	rest, _ := p.lines.Peek(p.lines.Buffered()) // Buffered bytes are always there.
	return rest
}

// Stderr returns the end of the program's standard error, as lines to append to an error. It is
// empty if the program has written nothing there.
func (p *Process) Stderr() string { return p.stderr.String() }

// Surplus returns the error for output that answers no input. It returns nil for white space.
func Surplus(output []byte) error {
	if len(bytes.TrimSpace(output)) == 0 {
		return nil
	}
	return fmt.Errorf("the program printed more than one line for an input: %s; "+
		"print exactly one line, and log to standard error", Excerpt(output))
}
