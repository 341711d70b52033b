//go:build !unix

package vsrtest

import (
	"os"
	"os/exec"
)

func shell(line string) *exec.Cmd { return exec.Command("cmd", "/C", line) }

func kill(p *os.Process) {
	_ = p.Kill() // The process may be gone.
}
