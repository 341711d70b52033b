package tlc

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// outputTailMax is how much of the output is kept for [Outcome.Output], in bytes.
const outputTailMax = 16 << 10

// exit is how a Java process ended.
type exit struct {
	status     int     // The exit status; -1 if a signal ended it.
	words      string  // The same, as the operating system says it.
	cpuSeconds float64 // User and system time.
	stdout     string  // The end of the standard output.
	stderr     string  // The end of the standard error.
}

// StackOptions returns the size of Java's stacks, unless the user has chosen one. Java's default
// holds a few hundred calls of a recursive operator, and fewer while TLC's code is not compiled.
// With 16 times as much, a spec that passes in plain TLC does not depend on the compilers.
func (t *Tools) StackOptions() []string {
	if t.hasStackOption {
		return nil
	}
	return []string{"-Xss16m"}
}

// plainOutput makes the standard output fit for parsing. It keeps the JVM's own warnings out of it,
// and fixes the locale, because a German TLC writes 35.069 for 35,069.
var plainOutput = []string{
	"-Xlog:disable", "-Xlog:all=warning:stderr", "-Duser.language=en", "-Duser.country=US",
	"-Duser.language.format=en", "-Duser.country.format=US",
}

// java runs a class of the jar in f, tuned by options of Java, and hands its standard
// output to read, which must read it to the end. When ctx ends, the process is killed.
//
// Errors: Java did not start, the output could not be read, or ctx ended. A
// status other than 0 is no error here.
func (t *Tools) java(
	ctx context.Context, f folder, tuning []string, read func(stdout io.Reader),
	class string, args ...string,
) (exit, error) {
	options := t.Arguments(t.StackOptions(), tuning, plainOutput, t.ClassOptions("", f.classPath...),
		[]string{"-Dfile.encoding=UTF-8", "-Djava.io.tmpdir=" + f.join(scratchName), class})
	cmd := exec.CommandContext(ctx, t.Java, append(options, args...)...)
	cmd.Dir = cmp.Or(f.workDir, f.path)
	cmd.WaitDelay = killedWaitMax
	var stdoutTail, stderrTail tail
	cmd.Stderr = &stderrTail
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		return exit{}, fmt.Errorf("open Java's output: %w", err)
	}
	if err := cmd.Start(); err != nil {
		return exit{}, fmt.Errorf("start Java: %w", err)
	}
	read(io.TeeReader(stdout, &stdoutTail))
	waitErr := cmd.Wait()
	if ctx.Err() != nil {
		return exit{}, context.Cause(ctx)
	}
	if failed := (*exec.ExitError)(nil); waitErr != nil && !errors.As(waitErr, &failed) {
		return exit{}, fmt.Errorf("run Java: %w", waitErr)
	}
	ended := exitOf(cmd.ProcessState)
	ended.stdout, ended.stderr = f.withoutPath(stdoutTail.text()), f.withoutPath(stderrTail.text())
	return ended, nil
}

func exitOf(state *os.ProcessState) exit {
	return exit{
		status: state.ExitCode(), words: state.String(),
		cpuSeconds: (state.UserTime() + state.SystemTime()).Seconds(),
	}
}

// withoutPath takes the folder out of text: it is gone when the text is read.
func (f folder) withoutPath(text string) string {
	return strings.ReplaceAll(text, f.path+string(filepath.Separator), "")
}

// tail is a writer that keeps the end of what is written.
type tail struct {
	kept    []byte
	dropped bool
}

// Write takes all of p.
func (t *tail) Write(p []byte) (int, error) {
	t.kept = append(t.kept, p...)
	// Cut rarely, so that a long output costs one copy per outputTailMax bytes.
	if len(t.kept) > 2*outputTailMax {
		t.kept = append(t.kept[:0], t.kept[len(t.kept)-outputTailMax:]...)
		t.dropped = true
	}
	return len(p), nil
}

// text returns the last lines, whole ones unless there is only one.
func (t *tail) text() string {
	kept, dropped := t.kept, t.dropped
	if len(kept) > outputTailMax {
		kept, dropped = kept[len(kept)-outputTailMax:], true
	}
	if dropped {
		if _, rest, ok := bytes.Cut(kept, []byte("\n")); ok {
			kept = rest
		}
	}
	return string(kept)
}
