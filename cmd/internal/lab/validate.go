//go:build linux

package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/viewstamp/viewstamp/internal/judge/tracemerge"
	"github.com/viewstamp/viewstamp/internal/runtime/tracefile"
	"github.com/viewstamp/viewstamp/traces"
)

// Clients see only a small part of what the replicas do. So each node also records its steps, and
// the lab validates the merged trace against spec/Core.tla when the trial ends.

// recording has the traces of a trial.
type recording struct {
	// files has one trace for each data directory, in the order of their creation.
	files []string
	// omitted says why the trial records nothing, or no longer does. It is empty while it records.
	omitted string
}

// traceFolder is in memory, so that neither a fault nor a busy disk can cut a trace short.
func (c *cluster) traceFolder() string { return filepath.Join(c.Scratch, "traces") }

func (c *cluster) beginRecording() {
	c.must(os.Mkdir(c.traceFolder(), 0o755))
	c.must(syscall.Mount("tmpfs", c.traceFolder(), "tmpfs", 0, ""))
	if c.OtherServer {
		c.omitRecording("-server names another program")
	}
}

// omitRecording makes nodes start without a trace from now on, and says why in the summary.
func (c *cluster) omitRecording(why string) {
	if c.recording.omitted == "" {
		c.recording.omitted = why
		c.notef("not validated: %s", why)
	}
}

// newTrace gives a node the trace of a new data directory. The merge takes that for a lost disk.
func (c *cluster) newTrace(n *node) {
	name := fmt.Sprintf("%d-%s.jsonl", len(c.recording.files), n.name)
	n.trace = filepath.Join(c.traceFolder(), name)
	c.recording.files = append(c.recording.files, n.trace)
}

// traceOf returns the file in which a node is to record its steps, or "".
func (c *cluster) traceOf(n *node) string {
	if c.recording.omitted != "" {
		return ""
	}
	return n.trace
}

// recordFault records a fault of a node's disk. The node must not run.
func (c *cluster) recordFault(n *node, fault string) {
	if c.traceOf(n) == "" {
		return
	}
	err := tracefile.AppendFault(n.trace, fault)
	if !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, tracefile.ErrNoEvents) {
		c.must(err)
	}
}

// expectRefusal stops the recording of a node whose data directory its peers must refuse. It is no
// replica of the cluster then. If a peer does use one of its messages, no trace explains that step.
func (*cluster) expectRefusal(n *node) { n.trace = "" }

// validate ends all nodes, and fails the trial unless the specification allows all their steps. The
// traces of a failed trial are kept with its logs.
func (c *cluster) validate() {
	if c.recording.omitted != "" {
		return
	}
	c.kill(c.started...)
	paths := slices.DeleteFunc(slices.Clone(c.recording.files), func(path string) bool {
		info, err := os.Stat(path)
		return err != nil || info.Size() == 0 // The node has never opened its data directory.
	})
	files, err := tracemerge.Open(paths)
	c.must(err)
	defer func() { c.must(tracemerge.Close(files)) }()
	header, err := tracemerge.Header(files)
	c.must(err)
	result, err := tracemerge.Merge(c.ctx, header, files, func(traces.Event) error { return nil })
	c.must(err)
	c.result.Validated = result.Allowed
	switch {
	case c.logged("recording ends", c.started...):
		c.failf("a node's trace is incomplete")
	case result.Obstacles != nil:
		c.failf("%s", result.Rejection())
	case result.Events == 0:
		c.failf("no node has recorded a step")
	}
	if c.result.Verdict == failed {
		c.run(slices.Concat([]string{"cp"}, paths, []string{c.Logs})...)
	}
}
