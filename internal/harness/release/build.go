package release

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
)

// ErrNoHistory reports that git or the commit is missing, as in an export of the tree.
var ErrNoHistory = errors.New("git and the commit in its history are needed")

// Build unpacks a commit into an empty folder, and returns the program that it has built there.
func Build(ctx context.Context, commit, folder string) (string, error) {
	git := func(args ...string) ([]byte, error) {
		args = append([]string{"-c", "safe.directory=*"}, args...)
		return exec.CommandContext(ctx, "git", args...).Output()
	}
	root, err := git("rev-parse", "--show-toplevel")
	var archive []byte
	if err == nil {
		archive, err = git("-C", strings.TrimSpace(string(root)), "archive", commit)
	}
	if err != nil {
		return "", fmt.Errorf("build release %s: %w: %w", commit, ErrNoHistory, err)
	}
	program := filepath.Join(folder, "viewstamp-"+commit)
	unpack := exec.CommandContext(ctx, "tar", "-x")
	unpack.Stdin = bytes.NewReader(archive)
	build := exec.CommandContext(ctx, "go", "build", "-trimpath", "-buildvcs=false", "-o", program,
		"./cmd/viewstamp")
	for _, step := range []*exec.Cmd{unpack, build} {
		step.Dir = folder
		if out, err := step.CombinedOutput(); err != nil {
			return "", fmt.Errorf("build release %s: %w: %s", commit, err, out)
		}
	}
	return program, nil
}
