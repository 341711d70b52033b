//go:build linux

package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/procfs"
)

// patience bounds each wait for a state that must come.
const patience = time.Minute

// cluster is one trial in its namespaces. Its methods are for the trial's goroutine, and end the
// trial at an error.
type cluster struct {
	job
	ctx      context.Context
	workload workload
	result   result
	// journal is the lab's own log, with the time of each step.
	journal *os.File

	nodes    []*node
	machines []*machine
	// started has each node that has run, also if it has been replaced since.
	started   []*node
	recording recording
	// settings override the workload's configuration, as key=value.
	settings []string
	// clientTLS is for the lab's clients of the broker. It is nil unless the nodes have certificates.
	clientTLS *tls.Config
	// skipsSync gives the brokers storage.skip_sync. A trial draws it, unless its scenario sets it.
	skipsSync bool
	// padding lengthens messages of the broker's load.
	padding string
	// unpadded is how many messages without padding follow each one with it.
	unpadded int
	load     load
	cleanups []func()
}

// stopped is the panic that ends a trial early.
type stopped struct{ verdict verdict }

// runJob runs a trial, and undoes what the end of the namespaces would not.
func runJob(ctx context.Context, j job) result {
	ctx, cancel := context.WithTimeout(ctx, j.Hold+10*time.Minute)
	defer cancel()
	c := &cluster{job: j, ctx: ctx}
	c.result = result{Name: j.Name, Verdict: passed}
	c.guarded(c.runTrial)
	for _, cleanup := range slices.Backward(c.cleanups) {
		c.guarded(cleanup)
	}
	return c.result
}

func (c *cluster) guarded(do func()) {
	defer func() {
		switch reason := recover().(type) {
		case nil:
		case stopped:
			c.result.Verdict = reason.verdict
		default:
			c.failf("panic in the lab: %v", reason)
		}
	}()
	do()
}

func (c *cluster) runTrial() {
	for _, pattern := range []string{"*.log", "*.jsonl"} {
		old, err := filepath.Glob(filepath.Join(c.Logs, pattern))
		c.must(err)
		for _, name := range old {
			c.must(os.Remove(name))
		}
	}
	c.must(os.MkdirAll(c.Logs, 0o755))
	var err error
	c.journal, err = os.Create(filepath.Join(c.Logs, "lab.log"))
	c.must(err)
	c.buildNetwork()
	if c.Name == "" {
		c.addMachine()
		return
	}
	trials, err := selectTrials([]string{c.Name})
	c.must(err)
	c.workload = workloads[trials[0].workload]
	c.skipsSync = rand.N(2) == 0
	c.beginRecording()
	for id := range trials[0].nodes {
		c.nodes = append(c.nodes, c.newNode(id, fmt.Sprint("node", id)))
	}
	c.publishNames()
	trials[0].run(c)
	c.validate()
}

func (c *cluster) logf(format string, args ...any) {
	fmt.Fprintln(c.journal, time.Now().Format("15:04:05.000"), fmt.Sprintf(format, args...))
}

// notef adds a figure to the summary.
func (c *cluster) notef(format string, args ...any) {
	c.result.Notes = append(c.result.Notes, fmt.Sprintf(format, args...))
}

// failf fails the trial, which goes on.
func (c *cluster) failf(format string, args ...any) {
	c.logf("FAILED: "+format, args...)
	c.result.Verdict = failed
	c.result.Problems = append(c.result.Problems, fmt.Sprintf(format, args...))
}

func (c *cluster) must(err error) {
	if err != nil {
		c.failf("%v", err)
		panic(stopped{failed})
	}
}

// needs skips the trial if a step has shown that the machine lacks something.
func (c *cluster) needs(what string, err error) {
	if err != nil {
		c.result.Problems = append(c.result.Problems, fmt.Sprintf("needs %s: %v", what, err))
		panic(stopped{skipped})
	}
}

func (c *cluster) needsPrograms(names ...string) {
	for _, name := range names {
		_, err := exec.LookPath(name)
		c.needs(name, err)
	}
}

// try runs a command. An interruption does not end it, so that cleanups work.
func (c *cluster) try(words ...string) error {
	c.logf("$ %s", strings.Join(words, " "))
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	out, err := exec.CommandContext(ctx, words[0], words[1:]...).CombinedOutput()
	if err != nil {
		first, _, _ := strings.Cut(string(out), "\n")
		return fmt.Errorf("%s: %w: %s", strings.Join(words, " "), err, first)
	}
	return nil
}

func (c *cluster) run(words ...string) { c.must(c.try(words...)) }

func (c *cluster) sleep(d time.Duration) {
	select {
	case <-time.After(d):
	case <-c.ctx.Done():
		c.must(context.Cause(c.ctx))
	}
}

// within reports whether a condition comes to hold in time.
func (c *cluster) within(limit time.Duration, holds func() bool) bool {
	for end := time.Now().Add(limit); !holds(); c.sleep(200 * time.Millisecond) {
		if time.Now().After(end) {
			return false
		}
	}
	return true
}

func (c *cluster) await(what string, holds func() bool) {
	if !c.within(patience, holds) {
		c.must(fmt.Errorf("waited %s in vain until %s", patience, what))
	}
}

func (c *cluster) status(n *node) status { return c.workload.status(c, n) }

func (c *cluster) awaitReady(nodes ...*node) {
	for _, n := range nodes {
		c.await(n.name+" is ready", func() bool { return c.status(n).ready })
	}
}

// minority returns the largest one, from node 0 on. Those are the primaries of the first views.
func (c *cluster) minority() []*node { return c.nodes[:(len(c.nodes)-1)/2] }

// majority returns the other nodes.
func (c *cluster) majority() []*node { return c.nodes[len(c.minority()):] }

func (c *cluster) last() *node { return c.nodes[len(c.nodes)-1] }

// boot formats and starts all nodes.
func (c *cluster) boot() {
	for _, n := range c.nodes {
		c.workload.format(c, n, false)
	}
	c.start(c.nodes...)
	c.awaitReady(c.nodes...)
}

// startLoad starts the clients, and waits until all groups take writes.
func (c *cluster) startLoad(groups int) {
	c.load = c.workload.startLoad(c, groups)
	c.awaitWrites()
}

// serve boots the cluster under a load of which the first nodes lead a part.
func (c *cluster) serve() {
	c.boot()
	c.startLoad(2 * len(c.nodes))
	for _, n := range c.minority() {
		leads := func() bool { return c.status(n).leads > 0 }
		// On an overloaded machine, the logins of all clients can make the first node unstable. It gets
		// groups back at the first rebalance after its penalty has drained.
		if !c.within(patience, leads) {
			c.notef("%s lost its groups before the fault", n.name)
			c.within(patience, leads)
		}
		c.await(n.name+" leads a group", leads)
	}
}

// awaitWrites waits until each group has acknowledged 20 more writes.
func (c *cluster) awaitWrites() {
	for group, before := range c.load.successes() {
		c.await(group+" takes writes", func() bool {
			return len(c.load.successes()[group]) >= len(before)+20
		})
	}
}

// observe injects a fault, and measures the writes while it lasts. It calls step again and again,
// unless that is nil.
func (c *cluster) observe(inject, step func()) availability {
	before, from := c.views(), time.Now()
	idleBefore, totalBefore := c.processorTimes()
	c.logf("the fault begins")
	inject()
	for time.Since(from) < c.Hold {
		if step != nil {
			step()
		}
		c.sleep(10 * time.Millisecond)
	}
	successes, to := c.load.successes(), time.Now()
	c.logf("the measurement ends")
	idle, total := c.processorTimes()
	c.result.Busy = 1 - (idle-idleBefore)/(total-totalBefore)
	c.logStalls(successes, from)
	a := measure(successes, from, to)
	c.result.Availability, c.result.ViewChanges = &a, c.views()-before
	return a
}

// processorTimes returns the seconds of all processors of the machine since its boot.
func (c *cluster) processorTimes() (idle, total float64) {
	proc, err := procfs.NewDefaultFS()
	c.must(err)
	stat, err := proc.Stat()
	c.must(err)
	t := stat.CPUTotal
	idle = t.Idle + t.Iowait
	return idle, idle + t.User + t.Nice + t.System + t.IRQ + t.SoftIRQ + t.Steal
}

// views is the highest sum of views that a node of the majority reports.
func (c *cluster) views() (highest int) {
	for _, n := range c.majority() {
		highest = max(highest, c.status(n).views)
	}
	return highest
}

func (c *cluster) logStalls(successes map[string][]time.Time, from time.Time) {
	for group, times := range successes {
		for i := 1; i < len(times); i++ {
			if gap := times[i].Sub(times[i-1]); gap > stallGap && times[i].After(from) {
				c.logf("%s stalled at %s for %.1f s", group, times[i-1].Format("15:04:05.000"),
					gap.Seconds())
			}
		}
	}
}

// endure is observe with the verdict for a lasting fault of a minority.
func (c *cluster) endure(inject, step func()) { c.judge("", c.observe(inject, step)) }

// serveThrough is a whole trial with a lasting fault of a minority.
func (c *cluster) serveThrough(inject, step func()) {
	c.serve()
	c.endure(inject, step)
	c.finish()
}

// judge gives the verdict on figures of the last observation, or of the time right after it.
func (c *cluster) judge(prefix string, a availability) {
	allowed, promised := promiseFor(c.Name)
	if !promised {
		if c.result.Verdict == passed {
			c.result.Verdict = measured
		}
		return
	}
	for _, problem := range a.problems(allowed) {
		if !a.mayBeOverload(c.result.Busy) {
			c.failf("%s%s", prefix, problem)
			continue
		}
		c.result.Problems = append(c.result.Problems, prefix+problem)
		if c.result.Verdict == passed {
			c.result.Verdict = undecided
		}
	}
}

// finish requires that all nodes come back after the faults, and verifies every write.
func (c *cluster) finish() {
	c.heal()
	c.awaitReady(c.nodes...)
	c.verify(false)
}

func (c *cluster) verify(syncedOnly bool) {
	c.awaitWrites()
	writes, problems := c.load.verify(syncedOnly)
	c.result.Verified = writes
	for _, problem := range problems {
		c.failf("%s", problem)
	}
}
