package cli

import (
	"fmt"
	"io"
	"os"

	"github.com/schollz/progressbar/v3"

	"github.com/viewstamp/viewstamp/internal/sim/seeds"
	"github.com/viewstamp/viewstamp/model/explore"
)

// Progress is a bar on a terminal, or nothing: all its methods then do nothing.
type Progress struct {
	to  io.Writer
	bar *progressbar.ProgressBar
}

// NewProgress returns a bar if the writer is a terminal.
func NewProgress(to io.Writer) *Progress {
	file, ok := to.(*os.File)
	if !ok {
		return nil
	}
	info, err := file.Stat()
	if err != nil || info.Mode()&os.ModeCharDevice == 0 {
		return nil
	}
	return &Progress{to: to}
}

// Show says how far the work has come: done of total, -1 if that is not known. The bar
// also tells how long the rest may take.
func (p *Progress) Show(what string, done, total int) {
	if p == nil {
		return
	}
	if p.bar == nil {
		p.bar = progressbar.NewOptions(total, progressbar.OptionSetWriter(p.to),
			progressbar.OptionClearOnFinish(), progressbar.OptionSetWidth(24),
			progressbar.OptionShowCount(), progressbar.OptionSetElapsedTime(true),
			progressbar.OptionSetPredictTime(true))
	}
	p.bar.Describe(Escape(what))
	if total > 0 {
		if p.bar.GetMax() != total {
			p.bar.ChangeMax(total)
		}
		_ = p.bar.Set(min(done, total-1)) // A bar that cannot be drawn is not worth an error.
		return
	}
	_ = p.bar.Add(0)
}

// Jobs is for verify.Observer.Begun. A single job tells by itself how far it is.
func (p *Progress) Jobs(name string, done, total int) {
	if total > 1 {
		p.Show(name, done, total)
	}
}

// Clear takes the bar away, so that a line can be printed. The next show draws it again.
func (p *Progress) Clear() {
	if p == nil || p.bar == nil {
		return
	}
	_ = p.bar.Clear()
}

// States is for the search of a cfg. The total is the manifest's, or an estimate.
func (p *Progress) States(cfg string, at explore.Progress) {
	what := fmt.Sprintf("%s: depth %d, %d states waiting", cfg, at.Depth, at.Queue)
	if at.Estimate > 0 {
		p.Show(what, at.Distinct, max(at.Estimate, at.Distinct+at.Queue))
		return
	}
	p.Show(fmt.Sprintf("%s, %d states", what, at.Distinct), 0, -1)
}

// Swarm is for runs of many seeds.
func (p *Progress) Swarm(at seeds.Progress) {
	p.Show(fmt.Sprintf("%d failed", at.Failed), int(at.Done), int(at.Total))
}
