package tlatest_test

import (
	"bytes"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
)

var warning = regexp.MustCompile(`(\w+\.java):\d+: warning: (\[\w+\])|warning: .*`)

// acceptedWarnings are those of files that are older than this test. Add none.
var acceptedWarnings = []string{
	"DelegatingSet.java [serial]", "LargeSet.java [serial]",
	"Explainer.java [cast]", "Start.java [cast]",
}

// newWarnings compiles Java files against TLC, and returns the warnings that are not accepted. It
// leaves out those about the class path, because the manifest of TLC's jar names jars that it does
// not need.
func newWarnings(t *testing.T, files []string) (warnings []string) {
	t.Helper()
	tools := tlatest.Tools(t)
	output, err := exec.CommandContext(t.Context(), tools.Java, tools.Arguments([]string{
		"-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-m", "jdk.compiler/com.sun.tools.javac.Main",
		"-proc:none", "-Xlint:all,-path", "-cp", tools.Jar, "-d", t.TempDir(),
	}, files)...).CombinedOutput()
	if err != nil && !tlc.Required() && bytes.Contains(output, []byte("jdk.compiler not found")) {
		t.Skip("SKIPPED: this Java has no compiler")
	}
	require.NoError(t, err, "%s", output)
	for _, found := range warning.FindAllStringSubmatch(string(output), -1) {
		if !slices.Contains(acceptedWarnings, found[1]+" "+found[2]) {
			warnings = append(warnings, found[0])
		}
	}
	return warnings
}

// The program compiles these files on the user's machine, where it turns the warnings off.
func TestTheJavaFilesCompileWithoutANewWarning(t *testing.T) {
	t.Parallel()
	byFolder := map[string][]string{}
	require.NoError(t, filepath.WalkDir("..", func(path string, _ fs.DirEntry, err error) error {
		if filepath.Ext(path) == ".java" {
			byFolder[filepath.Dir(path)] = append(byFolder[filepath.Dir(path)], path)
		}
		return err
	}))
	require.NotEmpty(t, byFolder)
	for folder, files := range byFolder {
		assert.Empty(t, newWarnings(t, files), folder)
	}
}

func TestAWarningInANewJavaFileIsFound(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "Raw.java")
	require.NoError(t, os.WriteFile(file, []byte("class Raw { java.util.List list; }"), 0o600))
	assert.Equal(t, []string{"Raw.java:1: warning: [rawtypes]"}, newWarnings(t, []string{file}))
}
