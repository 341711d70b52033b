package prove

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"

	"go.uber.org/multierr"
)

// This file talks to one Z3 process through its pipes. A proof has many small queries, and starting
// Z3 takes longer than most of them, so a process answers one after another. Z3 does not mark the
// end of an answer. Each query therefore ends with a command that prints a fixed line.

// endOfAnswer is the line that a process prints after the output of each query.
const endOfAnswer = "viewstamp: end of answer"

// allocatorTuning makes glibc keep the memory that Z3 frees, and use huge pages. Z3 allocates large
// tables for each query, and their page faults would take a third of the time of a typical one.
// Other C libraries ignore the variable.
const allocatorTuning = "GLIBC_TUNABLES=glibc.malloc.hugetlb=1:" +
	"glibc.malloc.mmap_threshold=33554432:glibc.malloc.trim_threshold=268435456"

// process is a running Z3 that answers one query after another. The command (reset) between them
// discards all terms and the resource count, so an answer does not depend on the earlier queries.
type process struct {
	// cmd is the running program.
	cmd *exec.Cmd
	// input is its standard input.
	input io.Writer
	// output has both its standard output and its standard error.
	output *bufio.Reader
}

// startProcess starts Z3, which then reads commands from its standard input.
func startProcess(path string) (*process, error) {
	cmd := exec.Command(path, "-in")
	cmd.Env = append([]string{allocatorTuning}, os.Environ()...) // The user's setting prevails.
	input, inErr := cmd.StdinPipe()
	output, outErr := cmd.StdoutPipe()
	cmd.Stderr = cmd.Stdout
	err := multierr.Combine(inErr, outErr)
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return nil, fmt.Errorf("start %s: %w", path, err)
	}
	return &process{cmd, input, bufio.NewReader(output)}, nil
}

// ask returns what Z3 prints for some commands. After an error the caller must stop the process.
func (p *process) ask(ctx context.Context, commands string) (string, error) {
	isAlive := context.AfterFunc(ctx, func() { _ = p.cmd.Process.Kill() })
	// Z3 may fill its output pipe before it has read all input, so another goroutine writes.
	go func() {
		// If the write fails, Z3 has ended, and the read below reports that.
		_, _ = fmt.Fprintf(p.input, "%s(reset)(echo %q)\n", commands, endOfAnswer)
	}()
	var output strings.Builder
	for {
		line, err := p.output.ReadString('\n')
		if err == nil && !strings.Contains(line, endOfAnswer) {
			output.WriteString(line)
			continue
		}
		if !isAlive() {
			return "", context.Cause(ctx)
		}
		if err != nil {
			return output.String() + line, fmt.Errorf("read its answer: %w", err)
		}
		return output.String(), nil
	}
}

// stop kills the process, and waits for its end.
func (p *process) stop() {
	_ = p.cmd.Process.Kill() // It may have ended already.
	_ = p.cmd.Wait()         // It reports the kill.
}
