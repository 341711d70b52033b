package child

import (
	"context"
	"os/exec"
	"time"
)

// cleanUpMax is how long a program that was asked to end may take to stop what it has started.
const cleanUpMax = 15 * time.Second

// Run runs a program that takes no input, and waits for it. If ctx ends first, Run asks the program
// and its children to end, and returns the cause. It kills any child that outlives the program.
func Run(ctx context.Context, command *exec.Cmd) error {
	isolate(command)
	if err := command.Start(); err != nil {
		return err
	}
	defer kill(command.Process)
	var err error
	ended := make(chan struct{})
	go func() {
		err = command.Wait()
		close(ended)
	}()
	select {
	case <-ended:
		return err
	case <-ctx.Done():
	}
	terminate(command.Process, cleanUpMax)
	kill(command.Process)
	<-ended
	return context.Cause(ctx)
}
