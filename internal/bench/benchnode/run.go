package benchnode

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"github.com/prometheus/procfs"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/bench/closedloop"
)

// Options say what to measure.
type Options struct {
	// Dir is where the data goes, below a temporary directory that is removed.
	Dir string
	// Program is the command line that serves a configuration file, with settings on top.
	Program func(config string, settings ...string) []string
	// Alone compares with nodes whose requests share no op, too.
	Alone bool
	// Peers is the directory of the peers' sources; empty: none.
	Peers string
	// Bytes is the size of a payload.
	Bytes int
	// Rounds is how many there are; Warm and Counted how long a turn is.
	Rounds        int
	Warm, Counted time.Duration
	// Log takes what the processes say.
	Log io.Writer

	// against is the only other system, if it is set. The zero kind is none.
	against *peerKind
	// messages is the number of messages in a request, and partitions that of the topic; 0 is 1.
	messages, partitions int
	// settings change the configuration of our nodes, as key=value.
	settings []string
	// embedded makes each peer run the callers in the process of its primary.
	embedded bool
}

// Comparison is what one thing came to, as medians over the rounds.
type Comparison struct {
	Name      string
	PerSecond float64
	P50, P99  time.Duration
	Failed    int
	// Share is our speed divided by this one's: the median of the rounds' ratios.
	Share float64
	// Tail is P99 divided by P50, likewise.
	Tail float64
	// CPU is the time that all three servers use for one request, and PeakMiB the largest resident
	// memory of any of them. Both are 0 without Linux's /proc.
	CPU     time.Duration
	PeakMiB float64
}

// Report is what a run came to. The first is ours.
type Report struct {
	Compared []Comparison
	// Absent says of each peer that is not there why.
	Absent map[string]string
	// PerFlush is how many payloads one flush of one node made durable.
	PerFlush float64
}

// Start starts all that is compared. Close it.
func Start(ctx context.Context, options Options) (_ *Bench, err error) {
	b, err := newBench(options)
	if err != nil {
		return nil, err
	}
	root := b.root
	defer func() {
		if err != nil {
			err = multierr.Append(err, b.Close())
		}
	}()
	b.ours, err = startOurs(ctx, "viewstamp", filepath.Join(root, "ours"), options,
		options.settings...)
	if err != nil {
		return nil, err
	}
	b.targets = append(b.targets, b.ours)
	if kind := options.against; kind != nil {
		if kind.title == "" {
			return b, nil
		}
		return b, b.startPeer(ctx, *kind)
	}
	if options.Alone {
		alone, err := startOurs(ctx, "alone", filepath.Join(root, "alone"), options,
			"batches.requests=1", "batches.pipeline=32")
		if err != nil {
			return nil, err
		}
		b.targets = append(b.targets, alone)
	}
	disk, err := startBare(filepath.Join(root, "bare"))
	if err != nil {
		return nil, err
	}
	b.targets = append(b.targets, disk)
	for _, kind := range peerKinds {
		if err := b.startPeer(ctx, kind); err != nil {
			b.absent[kind.title] = err.Error()
		}
	}
	return b, nil
}

// Bench is what is compared, started.
type Bench struct {
	root    string
	options Options
	ours    *ours
	targets []target
	absent  map[string]string
}

// newBench returns a bench without targets.
func newBench(options Options) (*Bench, error) {
	root, err := os.MkdirTemp(options.Dir, "viewstamp-bench-")
	return &Bench{root: root, options: options, absent: map[string]string{}}, err
}

// flushes returns the syncs of the broker's three nodes so far, or 0 if there is no broker.
func (b *Bench) flushes(ctx context.Context) (float64, error) {
	if b.ours == nil {
		return 0, nil
	}
	return b.ours.sum(ctx, "wal_flushes_total", 0, 1, 2)
}

// startPeer adds a peer. Errors: why there is none.
func (b *Bench) startPeer(ctx context.Context, kind peerKind) error {
	if b.options.Peers == "" {
		return errors.New("no directory of peers was given")
	}
	sources, err := filepath.Abs(b.options.Peers)
	if err != nil {
		return err
	}
	binary, err := buildPeer(ctx, sources, b.root, kind)
	if err != nil {
		return err
	}
	p, err := startPeer(filepath.Join(b.root, kind.title), binary, kind, b.options.Log)
	if err != nil {
		return err
	}
	b.targets = append(b.targets, p)
	return nil
}

// Close ends what was started and removes its data.
func (b *Bench) Close() error {
	var err error
	for _, t := range b.targets {
		err = multierr.Append(err, t.close())
	}
	return multierr.Append(err, os.RemoveAll(b.root))
}

// Run measures with so many clients.
//
// Errors: something that has been started does not answer.
func (b *Bench) Run(ctx context.Context, clients int) (Report, error) {
	results := make([][]Result, len(b.targets))
	submitted, flushed := 0.0, 0.0
	for range b.options.Rounds {
		for i, t := range b.targets {
			before, err := b.flushes(ctx)
			if err != nil {
				return Report{}, err
			}
			r, err := b.turn(ctx, t, clients)
			if err != nil {
				return Report{}, fmt.Errorf("%s: %w", t.name(), err)
			}
			results[i] = append(results[i], r)
			if i > 0 {
				continue
			}
			after, err := b.flushes(ctx)
			if err != nil {
				return Report{}, err
			}
			submitted += r.PerSecond * (b.options.Warm + b.options.Counted).Seconds()
			flushed += (after - before) / 3
		}
	}
	report := Report{Absent: b.absent, PerFlush: submitted / max(flushed, 1)}
	for i, t := range b.targets {
		report.Compared = append(report.Compared, compare(t.name(), results[0], results[i]))
		_, report.Compared[i].PeakMiB = usage(t.pids()...)
	}
	return report, nil
}

// turn loads one thing once.
func (b *Bench) turn(ctx context.Context, t target, count int) (Result, error) {
	o := b.options
	if p, isPeer := t.(*peer); isPeer && (o.embedded || p.kind == syncedNATS) {
		plan := closedloop.Plan{Callers: count, Bytes: o.Bytes, Warm: o.Warm, Counted: o.Counted}
		return b.account(ctx, t, func() (Result, error) { return p.loadInside(ctx, plan) })
	}
	clients, err := t.clients(ctx, count)
	defer func() {
		for _, c := range clients {
			c.Close()
		}
	}()
	// A client's first request may open connections and sessions, which is not the workload.
	for i := 0; i < len(clients) && err == nil; i++ {
		err = clients[i].Submit(ctx, make([]byte, 16))
	}
	if err != nil {
		return Result{}, err
	}
	return b.account(ctx, t, func() (Result, error) {
		return Load(ctx, clients, o.Bytes*max(o.messages, 1), o.Warm, o.Counted), nil
	})
}

// account runs a load, and adds the target's CPU time to the result.
func (b *Bench) account(
	ctx context.Context, t target, load func() (Result, error),
) (Result, error) {
	// What the previous system left in the page cache must not be written during this turn.
	_ = exec.CommandContext(ctx, "sync", "-f", b.root).Run() // Not every system has the command.
	before, _ := usage(t.pids()...)
	r, err := load()
	if err != nil {
		return r, err
	}
	after, _ := usage(t.pids()...)
	r.cpu = (after - before) / time.Duration(max(r.Submits, 1))
	if r.PerSecond == 0 {
		return r, fmt.Errorf("nothing was acknowledged, %d failed", r.Failed)
	}
	return r, ctx.Err()
}

// usage returns the processes' total CPU time, and the largest of their peak memories in MiB.
func usage(pids ...int) (cpu time.Duration, peak float64) {
	for _, pid := range pids {
		if process, err := procfs.NewProc(pid); err == nil {
			stat, _ := process.Stat() // A process that has ended counts as 0.
			status, _ := process.NewStatus()
			cpu += time.Duration(stat.CPUTime() * float64(time.Second))
			peak = max(peak, float64(status.VmHWM)/(1<<20))
		}
	}
	return cpu, peak
}

func compare(name string, ours, theirs []Result) Comparison {
	c := Comparison{Name: name}
	var speeds, shares, tails []float64
	var p50, p99, cpu []time.Duration
	for i, r := range theirs {
		speeds, shares = append(speeds, r.PerSecond), append(shares, ours[i].PerSecond/r.PerSecond)
		p50, p99 = append(p50, r.P50), append(p99, r.P99)
		cpu, tails = append(cpu, r.cpu), append(tails, float64(r.P99)/float64(max(r.P50, 1)))
		c.Failed += r.Failed
	}
	c.PerSecond, c.Share = median(speeds), median(shares)
	c.P50, c.P99, c.CPU, c.Tail = median(p50), median(p99), median(cpu), median(tails)
	return c
}

func median[T float64 | time.Duration](all []T) T {
	slices.Sort(all)
	return all[len(all)/2]
}
