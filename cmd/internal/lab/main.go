//go:build linux

package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"sync"
	"syscall"
	"time"

	"go.uber.org/multierr"
	"golang.org/x/sync/errgroup"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
)

// childVariable holds the job of a child process, as JSON.
const childVariable = "VIEWSTAMP_LAB_JOB"

// job is what a child process runs.
type job struct {
	// Name is that of a trial. Without one, the child only checks that it can build a network.
	Name     string
	Programs programs
	// OtherServer is set if Programs.Server was not built from this tree.
	OtherServer bool
	// Hold is how long a lasting fault lasts.
	Hold time.Duration
	// Scratch is removed after the run, and Logs stays.
	Scratch, Logs string
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	var status int
	var err error
	if text := os.Getenv(childVariable); text != "" {
		err = runChild(ctx, text)
	} else {
		status, err = runParent(ctx)
	}
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "lab:", err)
		status = 2
	}
	os.Exit(status)
}

func runParent(ctx context.Context) (status int, err error) {
	var j job
	flag.DurationVar(&j.Hold, "hold", 40*time.Second, "how long a lasting fault lasts")
	flag.StringVar(&j.Logs, "logs", "out/lab", "folder for the logs of each scenario")
	server := flag.String("server", "", "test this broker, such as an older release")
	jobs := flag.Int("jobs", runtime.NumCPU(), "how many scenarios run at once")
	list := flag.Bool("list", false, "print the names of the scenarios")
	explain := flag.Bool("describe", false, "print what happens in each scenario")
	check := flag.Bool("check", false, "only check that this machine can run the lab")
	shard := cli.Shard{Index: 1, Count: 1}
	flag.Var(&shard, "shard", "run only part `I/N` of the scenarios, counted from 1")
	flag.Parse()
	j.OtherServer = *server != ""
	selected, err := selectTrials(flag.Args())
	selected = partOf(selected, shard)
	switch {
	case err != nil:
		return 0, err
	case *jobs < 1 || j.Hold < 2*resumeMax:
		return 0, fmt.Errorf("expected -jobs of at least 1, and -hold of at least %s", 2*resumeMax)
	case *explain:
		describe(os.Stdout, selected)
		return 0, nil
	case *list:
		for _, t := range selected {
			fmt.Println(t.name())
		}
		return 0, nil
	}
	j.Scratch, err = os.MkdirTemp("", "viewstamp-lab-")
	if err != nil {
		return 0, err
	}
	defer func() { err = multierr.Combine(err, os.RemoveAll(j.Scratch)) }()
	probe := j
	probe.Logs = j.Scratch
	if r := spawn(ctx, probe); r.Verdict != passed {
		fmt.Println("SKIPPED:", r.reasons())
		return 3, nil
	}
	if *check {
		return 0, nil
	}
	if err := os.MkdirAll(j.Logs, 0o755); err != nil {
		return 0, fmt.Errorf("create the folder for the logs: %w; name another with -logs", err)
	}
	built, err := buildAll(ctx, selected, j.Scratch, *server)
	if err != nil {
		return 0, err
	}
	return summarize(os.Stdout, runAll(ctx, j, built, selected, *jobs), j.Logs), nil
}

// partOf deals the trials out to the shards in turn, so that each gets some of the long ones.
func partOf(trials []trial, shard cli.Shard) (part []trial) {
	for i := shard.Index - 1; i < len(trials); i += shard.Count {
		part = append(part, trials[i])
	}
	return part
}

// buildAll returns the programs of the trials, by workload.
func buildAll(ctx context.Context, trials []trial, folder, server string) (
	built map[string]programs, err error,
) {
	built = map[string]programs{}
	for _, t := range trials {
		if _, done := built[t.workload]; !done && err == nil {
			built[t.workload], err = workloads[t.workload].build(ctx, folder, server)
		}
	}
	return built, err
}

// runAll prints a line whenever a trial ends, and returns the results in the order of the table.
func runAll(
	ctx context.Context, j job, built map[string]programs, trials []trial, jobs int,
) []result {
	results := make([]result, len(trials))
	var printing sync.Mutex
	var group errgroup.Group
	group.SetLimit(jobs)
	for i, t := range trials {
		j := j
		j.Name, j.Programs, j.Logs = t.name(), built[t.workload], filepath.Join(j.Logs, t.name())
		group.Go(func() error {
			results[i] = spawn(ctx, j)
			printing.Lock()
			defer printing.Unlock()
			fmt.Fprintf(os.Stderr, "lab: %s %s\n", j.Name, results[i].Verdict)
			return nil
		})
	}
	_ = group.Wait() // The results hold the errors.
	return results
}

// spawn runs a job in new namespaces. The kernel ends all their processes with the child.
func spawn(ctx context.Context, j job) result {
	r, err := runInNamespaces(ctx, j)
	if err != nil {
		r = result{Name: j.Name, Verdict: failed, Problems: []string{err.Error()}}
	}
	return r
}

func runInNamespaces(ctx context.Context, j job) (r result, err error) {
	j.Scratch, err = os.MkdirTemp(j.Scratch, "run-")
	if err != nil {
		return r, err
	}
	defer func() { err = multierr.Combine(err, os.RemoveAll(j.Scratch)) }()
	j.Logs, err = filepath.Abs(j.Logs)
	if err != nil {
		return r, err
	}
	text, _ := json.Marshal(j) // All its types have an encoding.
	child := exec.CommandContext(ctx, "/proc/self/exe")
	child.Env = []string{
		childVariable + "=" + string(text), "PATH=" + os.Getenv("PATH") + ":/usr/sbin:/sbin",
	}
	child.Stderr = os.Stderr
	child.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:   syscall.CLONE_NEWNET | syscall.CLONE_NEWPID,
		Unshareflags: syscall.CLONE_NEWNS, // With this field, Go also makes all mounts private.
	}
	// SIGKILL would leave a frozen file system behind.
	child.Cancel = func() error { return child.Process.Signal(syscall.SIGTERM) }
	out, err := child.Output()
	if errors.Is(err, syscall.EPERM) {
		return r, errors.New("the lab needs root, with the right to create namespaces")
	} else if err != nil {
		return r, err
	}
	return r, json.Unmarshal(out, &r)
}

func runChild(ctx context.Context, text string) error {
	// The child mounts over system folders, which only a namespace of its own makes harmless.
	if os.Getpid() != 1 {
		return fmt.Errorf("%s is set, but only the lab may start its children", childVariable)
	}
	var j job
	if err := json.Unmarshal([]byte(text), &j); err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(runJob(ctx, j))
}
