package compat

import (
	"archive/tar"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// root is the root of the repository.
const root = "../../.."

// lines returns the lines of a file that are neither empty nor comments.
func lines(t *testing.T, file string) []string {
	t.Helper()
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	return slices.DeleteFunc(strings.Split(string(text), "\n"), func(line string) bool {
		return line == "" || line[0] == '#'
	})
}

// forEachRelease runs a parallel subtest for each released commit.
func forEachRelease(t *testing.T, check func(t *testing.T, release string)) {
	t.Helper()
	releases := lines(t, "releases.txt")
	require.NotEmpty(t, releases)
	for _, release := range releases {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			check(t, release)
		})
	}
}

// requireNoBreak fails the test for each finding that allowed.txt does not accept.
func requireNoBreak(t *testing.T, findings []string) {
	t.Helper()
	for _, line := range lines(t, "allowed.txt") {
		start, reason, _ := strings.Cut(line, " # ")
		require.NotEmpty(t, reason, "allowed.txt: %q needs a reason after ' # '", line)
		findings = slices.DeleteFunc(findings, func(finding string) bool {
			return strings.HasPrefix(finding+" ", start+" ")
		})
	}
	if len(findings) > 0 {
		assert.Fail(t, "the release had these, and this tree does not",
			"%s\n\nRestore them. A new default or version constant goes into allowed.txt.",
			strings.Join(findings, "\n"))
	}
}

// missing returns the facts of a release that no longer hold.
func missing(released, now []string) []string {
	return slices.DeleteFunc(slices.Clone(released), func(fact string) bool {
		return slices.Contains(now, fact)
	})
}

// untar extracts the folders and regular files of an archive.
func untar(t *testing.T, from io.Reader, dir string) {
	t.Helper()
	archive := tar.NewReader(from)
	for {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return
		}
		require.NoError(t, err)
		path := filepath.Join(dir, header.Name)
		switch header.Typeflag {
		case tar.TypeDir:
			require.NoError(t, os.MkdirAll(path, 0o700))
		case tar.TypeReg:
			content, err := io.ReadAll(archive)
			require.NoError(t, err)
			require.NoError(t, os.WriteFile(path, content, 0o600))
		}
	}
}
