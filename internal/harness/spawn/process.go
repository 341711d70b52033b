package spawn

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
)

// shownLines is how much of a log a failed test shows.
const shownLines = 60

// Process is a program that a test starts, ends and perhaps starts again. One log collects the
// standard error of all its starts. Any goroutine may call its methods.
type Process struct {
	// t is the test that owns the process.
	t testing.TB
	// name stands for the process in the test's messages.
	name string
	// logFile is the path of the log. The process writes to it directly, so a line is there as soon
	// as the test can see the effects that follow it.
	logFile string
	// current is the last start. It is nil before the first, and once the test has ended that start
	// or has waited for it.
	current atomic.Pointer[incarnation]
}

// New returns a process that does not run yet. When the test ends, the process is killed. If the
// test has failed, it then shows the end of the log.
func New(t testing.TB, name string) *Process {
	t.Helper()
	p := &Process{t: t, name: name, logFile: filepath.Join(t.TempDir(), "log")}
	t.Cleanup(func() {
		p.Kill()
		if t.Failed() {
			t.Logf("%s:\n%s", name, excerpt(p.Log()))
		}
	})
	return p
}

// excerpt returns the last lines of a log, and all the stacks that SIGQUIT has added to it.
func excerpt(log string) string {
	before, stacks, _ := strings.Cut(log, "SIGQUIT: quit")
	lines := strings.Split(before, "\n")
	return strings.Join(lines[max(0, len(lines)-shownLines):], "\n") + stacks
}

// Start starts a command. Its standard error goes to the log, unless the command has its own. The
// test must have ended the previous start, or have waited for it.
func (p *Process) Start(command *exec.Cmd) {
	p.t.Helper()
	if p.Started() {
		p.t.Fatalf("%s is started twice: call Kill, Stop or Wait first", p.name)
	}
	if command.Stderr == nil {
		log, err := os.OpenFile(p.logFile, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
		if err != nil {
			p.t.Fatalf("open the log of %s: %v", p.name, err)
		}
		defer func() { _ = log.Close() }() // The process has its own descriptor.
		command.Stderr = log
	}
	p.current.Store(launch(p.t, command))
}

// Started reports whether the test expects the process to run: it has called Start, and has not
// called Kill, Stop or Wait since. The process may have crashed meanwhile.
func (p *Process) Started() bool { return p.current.Load() != nil }

// started returns the present start, and fails the test if there is none.
func (p *Process) started() *incarnation {
	p.t.Helper()
	current := p.current.Load()
	if current == nil {
		p.t.Fatalf("%s is not started", p.name)
	}
	return current
}

// Signal sends a signal, such as SIGSTOP or SIGHUP. It fails the test if the process has ended.
func (p *Process) Signal(signal os.Signal) {
	p.t.Helper()
	if err := p.started().command.Process.Signal(signal); err != nil {
		p.t.Fatalf("send %v to %s: %v", signal, p.name, err)
	}
}

// Kill ends the process with SIGKILL, and waits for its end. It reports false if the process was
// not started, or had ended by itself.
func (p *Process) Kill() bool {
	current := p.current.Swap(nil)
	return current != nil && current.kill()
}

// Stop ends the process with SIGTERM. It fails the test unless the exit status is 0.
func (p *Process) Stop() {
	p.t.Helper()
	p.Signal(syscall.SIGTERM)
	if status := p.Wait(); status != 0 {
		p.t.Fatalf("%s has exit status %d after SIGTERM, expected 0", p.name, status)
	}
}

// Wait waits until the process ends by itself. It returns the exit status, or -1 after a signal.
func (p *Process) Wait() int {
	p.t.Helper()
	current := p.started()
	if !current.await() {
		p.t.Fatalf("%s has not ended within %v", p.name, Patience)
	}
	p.current.CompareAndSwap(current, nil)
	return current.command.ProcessState.ExitCode()
}

// Log returns the standard error of all starts since the last [Process.ClearLog].
func (p *Process) Log() string {
	text, _ := os.ReadFile(p.logFile) // A process that never ran has no log.
	return string(text)
}

// ClearLog empties the log, so that a test sees only what the next start writes.
func (p *Process) ClearLog() {
	p.t.Helper()
	if err := os.WriteFile(p.logFile, nil, 0o600); err != nil {
		p.t.Fatalf("clear the log of %s: %v", p.name, err)
	}
}

// AwaitLog waits until the log contains a text.
func (p *Process) AwaitLog(text string) {
	p.t.Helper()
	Eventually(p.t, p.name+" logs "+text, func() bool { return strings.Contains(p.Log(), text) })
}
