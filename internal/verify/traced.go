package verify

import (
	"cmp"

	"github.com/viewstamp/viewstamp/internal/runtime/record"
	"github.com/viewstamp/viewstamp/internal/sim"
	"github.com/viewstamp/viewstamp/internal/sim/nodes"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/traces"
)

// A run and the trace that it writes must get the same verdict. So both simulators give each event
// of the trace to the checker that validates a file. A simulator also has checks that need more
// than the events, so a run can fail although its trace passes, but never the reverse.

// CoresHeader returns the header for the trace that [RunCores] writes.
func CoresHeader(options sim.Options) traces.Header {
	header := options.Header(spec.SHA256("Core"))
	header.Commit = runner.Revision()
	return header
}

// RunCores runs one seed of the simulator of cores, and writes its trace unless to is nil. rejected
// reports whether validation rejects that trace.
//
// Errors: options out of range; a trace or history that cannot be written.
func RunCores(options sim.Options, to *traces.Writer) (_ *sim.Result, rejected bool, _ error) {
	var unwritten error
	options.Judge = func(h traces.Header) (func(traces.Event) string, error) {
		judge, err := watchedJudge(h, &rejected)
		return func(e traces.Event) string {
			if to != nil && unwritten == nil {
				unwritten = to.Write(e)
			}
			return judge(e)
		}, err
	}
	result, err := sim.Run(options)
	return result, rejected, cmp.Or(err, unwritten)
}

// RunNodes is [RunCores] for the simulator of whole processes, and always writes a trace.
func RunNodes(options nodes.Options, to *traces.Writer) (_ *nodes.Result, rejected bool, _ error) {
	options.Trace = record.New(to, record.Options{})
	options.Judge = func(h traces.Header) (nodes.Judge, error) { return watchedJudge(h, &rejected) }
	result, err := nodes.Run(options)
	return result, rejected, cmp.Or(err, options.Trace.Err())
}

// watchedJudge is [JudgeNodes], and sets rejected once the judge rejects an event.
func watchedJudge(h traces.Header, rejected *bool) (nodes.Judge, error) {
	judge, err := JudgeNodes(h)
	return func(e traces.Event) string {
		why := judge(e)
		*rejected = *rejected || why != ""
		return why
	}, err
}
