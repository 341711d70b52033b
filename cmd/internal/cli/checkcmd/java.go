package checkcmd

import (
	"context"

	"github.com/viewstamp/viewstamp/internal/tla/tlc"
)

// shareJava lets the runs on a user's modules share a JVM. The caller calls end after the verdict.
func (a *answers) shareJava(ctx context.Context) (end func()) {
	if a.dir.Dir == "" || a.server != nil || a.tlc.Tools() == nil {
		return func() {}
	}
	var release func() error
	a.tlc, release = a.tlc.Shared()
	return func() {
		_ = release() // A leftover folder does no harm.
		limited, stop := a.within(ctx)
		defer stop()
		a.report.Afterwards(limited, a.tlc.Tools().PrepareStart)
	}
}

// tools returns the tools of the searches. If there are none, it looks again for the error.
func (a *answers) tools(ctx context.Context) (*tlc.Tools, error) {
	if tools := a.tlc.Tools(); tools != nil {
		return tools, nil
	}
	return tlc.Locate(ctx)
}
