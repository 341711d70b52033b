//go:build !unix

package child

import (
	"os"
	"os/exec"
)

// Shell returns a command that runs a command line in the system's shell.
func Shell(line string) *exec.Cmd { return exec.Command("cmd", "/C", line) }

func isolate(*exec.Cmd) {}

func kill(p *os.Process) {
	_ = p.Kill() // The process may be gone.
}
