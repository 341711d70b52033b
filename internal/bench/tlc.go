package bench

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

//go:embed raced/Backup.tla
var racedModule []byte

// One round can be off by a fifth, so each figure is a median.
const smallRounds, longRounds = 11, 3

// tlcRace is a cfg of raced/Backup.tla.
type tlcRace struct {
	name, config string
	rounds       int
	// ours and theirs are the exit statuses that this program and TLC must have.
	ours, theirs int
}

// TLC returns the jobs that race "viewstamp check --spec" against plain TLC. They run the program
// of this process.
func TLC() (jobs []runner.Job) {
	const small = "Backups = {b1, b2} Values = {v1} LengthMax = 2 "
	const large = "Backups = {b1, b2, b3} Values = {v1, v2} LengthMax = 2 "
	for _, race := range []tlcRace{
		{name: "pass", config: small + "Quorum = 2", rounds: smallRounds},
		{name: "violation", config: small + "Quorum = 1", rounds: smallRounds, ours: 1, theirs: 12},
		{
			name: "liveness", config: small + "Quorum = 2 PROPERTY Commits", rounds: smallRounds,
			ours: 1, theirs: 13,
		},
		{name: "long", config: large + "Quorum = 2", rounds: longRounds},
	} {
		jobs = append(jobs, measureJob("tlc", "tlc-"+race.name, race.measure))
	}
	return jobs
}

func (r tlcRace) measure(ctx context.Context, c *runner.Check) (err error) {
	tools, err := tlc.Locate(ctx)
	if missing, ok := errors.AsType[*tlc.Unavailable](err); ok && !tlc.Required() {
		c.Status, c.Reason = runner.Skipped, missing.Error()
		return nil
	}
	self, selfErr := os.Executable()
	if err := multierr.Combine(err, selfErr); err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "viewstamp-bench-")
	if err != nil {
		return err
	}
	defer func() { err = multierr.Append(err, os.RemoveAll(dir)) }()
	config := "SPECIFICATION Spec INVARIANT Prefix Durable CHECK_DEADLOCK FALSE CONSTANT " + r.config
	if err := multierr.Combine(os.WriteFile(filepath.Join(dir, "Backup.tla"), racedModule, 0o644),
		os.WriteFile(filepath.Join(dir, "Backup.cfg"), []byte(config), 0o644)); err != nil {
		return err
	}
	check := []string{self, "check", "--spec", ".", "--workers", "2"}
	if r.rounds == smallRounds { // A small check fills the cache.
		for range 2 {
			if _, err := timeCommand(ctx, dir, r.ours, check); err != nil {
				return err
			}
		}
	}
	var cpu, wall, theirCPU []float64
	for round := range r.rounds {
		ours, ourErr := timeCommand(ctx, dir, r.ours, check)
		theirs, theirErr := timeCommand(ctx, dir, r.theirs, []string{
			tools.Java, "-XX:+UseParallelGC", "-Djava.io.tmpdir=" + dir, "-cp", tools.Jar, "tlc2.TLC",
			"-workers", "2", "-metadir", fmt.Sprint("states", round), "Backup",
		})
		if err := multierr.Combine(ourErr, theirErr); err != nil {
			return err
		}
		cpu, wall = append(cpu, ours.cpu/theirs.cpu), append(wall, ours.wall/theirs.wall)
		theirCPU = append(theirCPU, theirs.cpu)
	}
	c.Figures = runner.Figures{
		"cpu_ratio": median(cpu), "wall_ratio": median(wall), "tlc_cpu_seconds": median(theirCPU),
	}
	return nil
}

// seconds is the time of a process, with that of the children for which it has waited.
type seconds struct{ cpu, wall float64 }

// timeCommand runs a command line that must end with a certain exit status.
func timeCommand(ctx context.Context, dir string, status int, line []string) (seconds, error) {
	cmd := exec.CommandContext(ctx, line[0], line[1:]...)
	cmd.Dir = dir
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) } // A check ends its JVMs.
	began := time.Now()
	output, err := cmd.CombinedOutput()
	if state := cmd.ProcessState; state != nil && state.ExitCode() == status && ctx.Err() == nil {
		cpu := state.UserTime() + state.SystemTime()
		return seconds{cpu: cpu.Seconds(), wall: time.Since(began).Seconds()}, nil
	}
	return seconds{}, multierr.Append(fmt.Errorf("%s: expected the exit status %d; it printed %.300q",
		filepath.Base(line[0]), status, output), err)
}
