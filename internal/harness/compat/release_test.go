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
	if filepath.Ext(file) == ".zst" {
		text = decompress(t, file)
	}
	return slices.DeleteFunc(strings.Split(string(text), "\n"), func(line string) bool {
		return line == "" || line[0] == '#'
	})
}

// releases returns the released commits, oldest first.
func releases(t *testing.T) []string {
	t.Helper()
	var commits []string
	for _, line := range lines(t, "releases.txt") {
		commit, version, _ := strings.Cut(line, " ")
		require.NotEmpty(t, version, "releases.txt: %q needs a version after the commit", line)
		commits = append(commits, commit)
	}
	require.NotEmpty(t, commits)
	return commits
}

func lastRelease(t *testing.T) string {
	t.Helper()
	all := releases(t)
	return all[len(all)-1]
}

// skipIfShort leaves the comparison with the releases to its own step of CI.
func skipIfShort(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("long; make compat runs it")
	}
}

// forEachRelease runs a parallel subtest for each released commit.
func forEachRelease(t *testing.T, check func(t *testing.T, release string)) {
	t.Helper()
	skipIfShort(t)
	for _, release := range releases(t) {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			check(t, release)
		})
	}
}

// forEachStored runs a parallel subtest for each release that has stored a file of this name.
// An older release may lack the file, because its format is newer. The last release may not.
func forEachStored(t *testing.T, name string, check func(t *testing.T, release, file string)) {
	t.Helper()
	skipIfShort(t)
	require.FileExists(t, filepath.Join("testdata", lastRelease(t), name))
	forEachThatStored(t, name, check)
}

// forEachThatStored is forEachStored for a file that the last release need not have.
func forEachThatStored(t *testing.T, name string, check func(t *testing.T, release, file string)) {
	t.Helper()
	skipIfShort(t)
	for _, release := range releases(t) {
		file := filepath.Join("testdata", release, name)
		if _, err := os.Stat(file); err == nil {
			t.Run(release, func(t *testing.T) {
				t.Parallel()
				check(t, release, file)
			})
		}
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
			"%s\n\nRestore them. A break that the changelog explains goes into allowed.txt.",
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
