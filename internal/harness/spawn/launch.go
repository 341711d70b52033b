package spawn

import (
	"os/exec"
	"testing"
	"time"
)

// outputDelayMax is how long the output of a process that has ended may stay open. A child that the
// process has left behind could otherwise hold up the test forever.
const outputDelayMax = 10 * time.Second

// incarnation is one start of a program.
type incarnation struct {
	// command has been started. Its ProcessState may be read once ended is closed.
	command *exec.Cmd
	// ended is closed when the process has ended and its output has been copied.
	ended chan struct{}
}

// launch starts a command, and waits for its end in the background.
func launch(t testing.TB, command *exec.Cmd) *incarnation {
	t.Helper()
	endWithParent(command)
	command.WaitDelay = outputDelayMax
	if err := command.Start(); err != nil {
		t.Fatalf("start %v: %v", command.Args, err)
	}
	started := &incarnation{command: command, ended: make(chan struct{})}
	go func() {
		_ = command.Wait() // ProcessState has the outcome.
		close(started.ended)
	}()
	return started
}

// await reports whether the process ends within [Patience].
func (i *incarnation) await() bool {
	select {
	case <-i.ended:
		return true
	case <-time.After(Patience):
		return false
	}
}

// kill sends SIGKILL, and waits for the end. It reports false if the process had already ended.
func (i *incarnation) kill() bool {
	err := i.command.Process.Kill()
	<-i.ended
	return err == nil && !i.command.ProcessState.Exited()
}
