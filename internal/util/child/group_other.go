//go:build !unix

package child

import (
	"os"
	"os/exec"
	"time"
)

// Shell returns a command that runs a command line in the system's shell.
func Shell(line string) *exec.Cmd { return exec.Command("cmd", "/C", line) }

func isolate(*exec.Cmd) {}

func kill(p *os.Process) {
	_ = p.Kill() // The process may be gone.
}

// terminate does nothing, because this system has no signal that asks a program to end.
func terminate(*os.Process, time.Duration) {}
