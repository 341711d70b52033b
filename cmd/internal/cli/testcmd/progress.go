package testcmd

import (
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/vsrtest"
)

// progressEvery is the time between two lines of progress in a file or a pipe.
const progressEvery = 5 * time.Second

// progress shows how far a test has come. A terminal gets a bar, and any other writer gets lines.
type progress struct {
	bar *cli.Progress
	// total is the number of seeds or of scenarios, and unit says which.
	total int
	unit  string
	// done counts the finished seeds, and begun the runs that have begun since the last of them.
	done, begun atomic.Int64
}

// showProgress starts the display, and returns a function that ends it.
func showProgress(to io.Writer, unit string, total int) (p *progress, stop func()) {
	p = &progress{bar: cli.NewProgress(to), total: total, unit: unit}
	if p.bar != nil {
		return p, p.bar.Clear
	}
	var printer sync.WaitGroup
	begin, ticker, stopped := time.Now(), time.NewTicker(progressEvery), make(chan struct{})
	printer.Go(func() {
		for {
			select {
			case <-stopped:
				return
			case <-ticker.C:
				fmt.Fprintf(to, "progress: %d of %d %s%s, %.0f s\n", p.done.Load(), total, unit,
					p.shrinking(), time.Since(begin).Seconds())
			}
		}
	})
	return p, func() {
		ticker.Stop()
		close(stopped)
		printer.Wait()
	}
}

// finished takes the number of finished seeds.
func (p *progress) finished(seeds int) {
	p.done.Store(int64(seeds))
	p.begun.Store(0)
	p.bar.Show(p.unit, seeds, p.total)
}

// begin notes the beginning of a run.
func (p *progress) begin() {
	p.begun.Add(1)
	p.bar.Show(p.unit+p.shrinking(), int(p.done.Load()), p.total)
}

// shrinking describes the work on a failure, or returns "". A seed is one run, after a short one
// that tries the pre-vote. Any further runs before the next seed ends belong to a failure.
func (p *progress) shrinking() string {
	if runs := p.begun.Load(); runs > 2 {
		return fmt.Sprintf(" (shrinking a failure, run %d)", runs)
	}
	return ""
}

// watched is a node that reports the beginning of each run.
type watched struct {
	vsrtest.Node
	progress *progress
}

// Handle passes the input on.
func (w watched) Handle(in vsrtest.Input) (vsrtest.Output, error) {
	if in.Type == vsrtest.Init && in.Replica == 0 {
		w.progress.begin()
	}
	return w.Node.Handle(in)
}
