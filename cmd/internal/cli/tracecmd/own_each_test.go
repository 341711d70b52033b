package tracecmd_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
)

func TestARunIsAFileOrAFolderAsTheUserSays(t *testing.T) {
	t.Parallel()
	dir := lockLogs(t, files{
		"1/a.log":     `+a,"clock":1 -a,"clock":2`,
		"1/b.log":     `+b,"clock":3 -b,"clock":4`,
		"2/a/app.log": `+a,"clock":1 -a,"clock":3`,
		"2/b/app.log": `+b,"clock":2 -b,"clock":4`,
	})
	run := func(arguments string) (int, string) {
		line := "trace conform --spec testdata/logs/mutex " +
			strings.ReplaceAll(filepath.FromSlash(arguments), "%", dir)
		status, stdout, stderr := program.Do(t, strings.Fields(line)...)
		return status, stdout + stderr
	}
	for _, arguments := range []string{"--each %", "--each-file --each-folder %"} {
		status, text := run(arguments)
		assert.Equal(t, cli.StatusUsage, status, text)
		assert.Contains(t, text, "--each-folder")
	}
	needJava(t)
	status, text := run("--each-file %")
	assert.Equal(t, cli.StatusPassed, status, text)
	for _, arguments := range []string{"--each-folder %", "--each-folder %/1 %/2"} {
		status, text = run(arguments)
		assert.Equal(t, cli.StatusFailed, status, text)
		assert.Contains(t, text, "1 of 2 checks passed")
		assert.Contains(t, text, "--spec testdata/logs/mutex "+filepath.Join(dir, "2")+"\n")
		assert.NotContains(t, text, "--each-folder")
	}
}
