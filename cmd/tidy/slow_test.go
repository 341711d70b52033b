package main

import (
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
	for _, file := range testFiles(t) {
		for _, match := range declaration.FindAllStringSubmatch(readCheckout(t, file), -1) {
			if slices.Contains(names, match[1]) {
				skipped = append(skipped, "./"+path.Dir(file)+" "+match[1])
			}
		}
	}
	require.NotEmpty(t, listed)
	assert.ElementsMatch(t, listed, skipped, "list A is .ci/slow-tests.txt, and list B the tests")
}
