package main

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// make test skips a slow test's name in every package, and make test-slow runs it only in the
// listed ones. An unlisted test of the same name would thus run nowhere.
func TestTheListOfSlowTestsHasExactlyTheTestsThatItsNamesSkip(t *testing.T) {
	t.Parallel()
	var listed, names, skipped []string
	for line := range strings.Lines(readCheckout(t, ".ci/slow-tests.txt")) {
		if !strings.HasPrefix(line, "#") {
			listed = append(listed, strings.TrimSpace(line))
			names = append(names, strings.Fields(line)[1])
		}
	}
	declaration := regexp.MustCompile(`(?m)^func (Test\w+)\(`)
	visit := func(file string, entry fs.DirEntry, err error) error {
		if slices.Contains([]string{".git", ".ci", "out"}, file) && entry.IsDir() {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(file, "_test.go") {
			return err
		}
		for _, match := range declaration.FindAllStringSubmatch(readCheckout(t, file), -1) {
			if slices.Contains(names, match[1]) {
				skipped = append(skipped, "./"+path.Dir(file)+" "+match[1])
			}
		}
		return nil
	}
	require.NoError(t, fs.WalkDir(os.DirFS(checkout), ".", visit))
	require.NotEmpty(t, listed)
	assert.ElementsMatch(t, listed, skipped, "list A is .ci/slow-tests.txt, and list B the tests")
}
