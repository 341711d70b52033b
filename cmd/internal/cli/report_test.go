package cli

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

func TestAFileNameCannotDriveTheTerminal(t *testing.T) {
	t.Parallel()
	const name = "a\x1b[2J\n'b"
	row := Row(runner.Check{
		Name: name, Reason: name, Reproduce: ShellWord(name), Status: runner.Failed,
	})
	assert.NotContains(t, row+Indent(name), "\x1b")
	assert.Contains(t, row, `reproduce: $'a\x1b[2J\n\'b'`)
}

func TestARowDoesNotWaitForItsDetail(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	report := (&Env{Stdout: &out, Stderr: io.Discard}).NewReport("check", false)
	report.Details = true
	report.AddEarly(runner.Check{Name: "check/M", Status: runner.Passed}, func(c *runner.Check) {
		assert.Regexp(t, `^passed +check/M.*\n$`, out.String())
		c.Detail = "the guard"
	})
	assert.Regexp(t, `^passed.*\n +the guard\n$`, out.String())
	assert.Equal(t, "the guard", report.Checks[0].Detail)
}
