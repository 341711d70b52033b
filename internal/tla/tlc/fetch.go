package tlc

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/gofrs/flock"
	"go.uber.org/multierr"
)

const (
	// fetchTimeMax bounds a download of 2.6 MB and of Maven's own plug-ins.
	fetchTimeMax = 5 * time.Minute
	// killedWaitMax bounds the wait for the output of a process that was killed.
	killedWaitMax = 5 * time.Second
	// lockRetry is the pause between two attempts to take the lock of the cache folder.
	lockRetry = 100 * time.Millisecond
	// lockName is the file in the cache folder that a process locks while it fetches.
	lockName = "fetch.lock"
)

// fetch puts the artifact at jar, which lies in dir. Only one caller at a time runs Maven, because
// Mavens that fill one local repository at once can corrupt each other's downloads. The other
// callers wait, and then find the jar.
func (s surroundings) fetch(ctx context.Context, dir, jar string) (err error) {
	mvn, lookErr := s.lookPath("mvn")
	if lookErr != nil {
		return &Unavailable{Reason: fmt.Sprintf(
			"Maven (mvn) is missing and %s does not exist; %s can name a jar", jar, EnvTools)}
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return uncacheable(err)
	}
	lock := flock.New(filepath.Join(dir, lockName))
	defer func() { err = multierr.Append(err, lock.Close()) }()
	// Some network file systems have no locks. A fetch is then only at risk from a second one.
	if _, err := lock.TryLockContext(ctx, lockRetry); err != nil && ctx.Err() != nil {
		return fmt.Errorf("wait for another fetch of the jar: %w", context.Cause(ctx))
	}
	if _, err := os.Stat(jar); err == nil {
		return nil
	}
	return copyArtifact(ctx, mvn, dir, jar)
}

// copyArtifact has Maven copy the artifact into a new folder in dir. The copy becomes jar only if
// its digest is right, so no process sees half a jar.
func copyArtifact(ctx context.Context, mvn, dir, jar string) (err error) {
	fresh, err := os.MkdirTemp(dir, "fetch-")
	if err != nil {
		return uncacheable(err)
	}
	defer func() { err = multierr.Append(err, os.RemoveAll(fresh)) }()

	bounded, cancel := context.WithTimeout(ctx, fetchTimeMax)
	defer cancel()
	cmd := exec.CommandContext(bounded, mvn, "-q", "-B", "dependency:copy",
		"-Dartifact="+Artifact, "-DoutputDirectory="+fresh)
	// A pom.xml in the caller's folder would have a say otherwise.
	cmd.Dir = fresh
	cmd.WaitDelay = killedWaitMax
	output, runErr := cmd.CombinedOutput()
	if ctx.Err() != nil {
		return fmt.Errorf("fetch the jar: %w", context.Cause(ctx))
	}
	if runErr != nil {
		return &Unavailable{Reason: fmt.Sprintf(
			"mvn could not fetch %s (%v): %s", Artifact, runErr, mavenCause(string(output)))}
	}
	copied := filepath.Join(fresh, jarName)
	if err := checkDigest(copied); err != nil {
		return fmt.Errorf("check the fetched jar: %w", err)
	}
	if err := os.Rename(copied, jar); err != nil {
		return uncacheable(err)
	}
	return nil
}

// uncacheable makes a cache folder that cannot be used a reason to skip TLC.
func uncacheable(err error) error {
	return &Unavailable{Reason: fmt.Sprintf("cannot cache the TLC jar: %v; %s can name a jar",
		err, EnvTools)}
}

// mavenCause returns Maven's first error. Warnings and notices of Java often come before it.
func mavenCause(output string) string {
	output = colour.ReplaceAllString(output, "")
	if at := strings.Index(output, "[ERROR]"); at >= 0 {
		output = output[at:]
	}
	return firstLine(output)
}

var colour = regexp.MustCompile("\x1b\\[[0-9;]*m")

// firstLine returns the first line of text that is not blank, or "no output".
func firstLine(text string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	return cmp.Or(strings.TrimSpace(line), "no output")
}
