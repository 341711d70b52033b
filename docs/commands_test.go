//go:build unix

package docs

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// pageLimit bounds the commands of one page together. It only stops a page that hangs.
const pageLimit = 6 * time.Minute

// Each page is one session of a reader at the root of a checkout. To run one page:
// go test ./docs -run Commands/first-check.
func TestCommands(t *testing.T) {
	t.Parallel()
	for path, text := range pages(t) {
		if blocks := blocksIn("", text); len(blocks) > 0 {
			t.Run(strings.ReplaceAll(path, "/", "_"), func(t *testing.T) {
				t.Parallel()
				newShell(t).followAll(t, blocks)
			})
		}
	}
}

func TestAWrongStatusOrOutputFailsACommand(t *testing.T) {
	t.Parallel()
	s := newShell(t)
	require.NoError(t, s.run(command{text: "word=kept; false", status: 1}))
	require.NoError(t, s.run(command{text: "echo $word &", output: []string{"kept"}}))
	require.ErrorContains(t, s.run(command{text: "false | cat"}), "exit status 1")
	assert.ErrorContains(t, s.run(command{text: "echo a", output: []string{"b"}}), `lacks "b"`)
	server := `bash -c "trap 'exit 3' TERM; echo up; while sleep 0.1; do :; done" # Ctrl-C stops it`
	assert.ErrorContains(t, s.run(command{text: server, output: []string{"up"}}), "exit status 3")
}

// shell is one bash process. Its directory links to everything at the root of the repository,
// so that relative paths work and new files stay out of the checkout.
type shell struct {
	dir, logs string
	expired   <-chan struct{}
	input     io.Writer
	statuses  *bufio.Scanner
	count     int
}

func newShell(t *testing.T) *shell {
	t.Helper()
	if _, err := exec.LookPath("bash"); err != nil {
		t.Skip("the commands of the manual need bash")
	}
	return startShell(t, checkout(t), environment(t), pageLimit)
}

func checkout(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	root, err := filepath.Abs("..")
	require.NoError(t, err)
	entries, err := os.ReadDir(root)
	require.NoError(t, err)
	for _, e := range entries {
		if partOfCheckout(root, e) {
			require.NoError(t, os.Symlink(filepath.Join(root, e.Name()), filepath.Join(dir, e.Name())))
		}
	}
	return dir
}

// startShell starts bash, as an argument of the command in wrapper if there is one.
func startShell(
	t *testing.T, dir string, env []string, limit time.Duration, wrapper ...string,
) *shell {
	t.Helper()
	s := &shell{dir: dir, logs: t.TempDir()}
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	s.expired = ctx.Done()
	words := slices.Concat(wrapper, []string{"bash", "--noprofile", "--norc", "-o", "pipefail"})
	bash := exec.CommandContext(ctx, words[0], words[1:]...)
	bash.Dir, bash.Env = s.dir, env
	bash.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	bash.Cancel = func() error { return syscall.Kill(-bash.Process.Pid, syscall.SIGKILL) }
	var err error
	s.input, err = bash.StdinPipe()
	require.NoError(t, err)
	output, err := bash.StdoutPipe()
	require.NoError(t, err)
	s.statuses = bufio.NewScanner(output)
	require.NoError(t, bash.Start())
	t.Cleanup(func() {
		cancel()
		_ = bash.Wait() // It reports the kill.
	})
	return s
}

// partOfCheckout leaves out what a reader has made by following the manual in the checkout.
// A page would otherwise write to those files through the links.
func partOfCheckout(root string, e os.DirEntry) bool {
	if !e.IsDir() {
		return e.Name() == "go.mod" || e.Name() == "go.sum" || e.Name() == "Makefile"
	}
	_, err := os.Stat(filepath.Join(root, e.Name(), "README.md"))
	return err == nil || e.Name() == "internal" || e.Name() == "examples"
}

func (s *shell) followAll(t *testing.T, blocks []block) {
	t.Helper()
	for _, b := range blocks {
		if !t.Run(fmt.Sprint("line_", b.line), func(t *testing.T) { s.follow(t, b) }) {
			return // Later blocks depend on this one.
		}
	}
	// A node that is still shutting down would write to the directory while the test removes it.
	require.NoError(t, s.run(command{text: "wait"}), "the page must stop what it has started")
}

// follow does what a block asks of the reader: it saves the file or runs the commands.
func (s *shell) follow(t *testing.T, b block) {
	t.Helper()
	if name := b.options["file"]; name != "" {
		path := filepath.Join(s.dir, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o750))
		require.NoError(t, os.WriteFile(path, []byte(strings.Join(b.lines, "\n")+"\n"), 0o600))
		return
	}
	if program := b.options["needs"]; program != "" {
		if program == "mvn" && testing.Short() {
			t.Skip("these commands need Java; make test-full runs them")
		}
		if _, err := exec.LookPath(program); err != nil {
			t.Skipf("these commands need %s", program)
		}
	}
	for _, c := range b.commands() {
		// CI runs its steps itself, and one of them contains this test.
		text, _, _ := strings.Cut(c.text, " #")
		if slices.Contains(ciCommands(t), strings.TrimSpace(text)) {
			continue
		}
		require.NoError(t, s.run(c), "line %d: %s", c.line, c.text)
	}
}

// run compares a command's status and output with the page. For a command that ends in "&" it
// waits until the shown output has appeared, as a reader would. It does the same for a command
// whose comment mentions Ctrl-C, and then stops that command.
func (s *shell) run(c command) error {
	text, comment, _ := strings.Cut(c.text, " #")
	if strings.Contains(comment, "Ctrl-C") {
		if err := s.run(command{text: text + " &", output: c.output}); err != nil {
			return err
		}
		// A background job of bash ignores SIGINT, and viewstamp treats both signals alike.
		stop := command{text: "kill $!; wait $!"}
		if strings.HasSuffix(text, ".sh") { // A server shuts down, but a script dies of the signal.
			stop.status = 128 + int(syscall.SIGTERM)
		}
		return s.run(stop)
	}
	s.count++
	log := filepath.Join(s.logs, strconv.Itoa(s.count))
	_, err := fmt.Fprintf(s.input, "{ %s\n} >'%s' 2>&1 </dev/null; echo $?\n", c.text, log)
	answered := err == nil && s.statuses.Scan()
	background := strings.HasSuffix(strings.TrimSpace(text), "&")
	poll := time.NewTicker(20 * time.Millisecond) //nolint:forbidigo // It polls a real process.
	defer poll.Stop()
	for {
		output, _ := os.ReadFile(log) // A syntax error leaves no file.
		missing := c.missing(string(output))
		switch {
		case !answered:
			return fmt.Errorf("the shell ended or exceeded its time limit; output:\n%s", output)
		case s.statuses.Text() != strconv.Itoa(c.status):
			return fmt.Errorf("exit status %s, expected %d; output:\n%s",
				s.statuses.Text(), c.status, output)
		case missing == "":
			return nil
		case !background:
			return fmt.Errorf("the output lacks %q:\n%s", missing, output)
		}
		select {
		case <-poll.C:
		case <-s.expired:
			background = false
		}
	}
}
