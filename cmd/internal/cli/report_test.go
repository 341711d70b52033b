package cli

import (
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
