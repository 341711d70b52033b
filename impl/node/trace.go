package node

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"strconv"
	"sync"
	"time"

	"github.com/viewstamp/viewstamp/impl/record"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/traces"
)

// Trace validation checks a real cluster's steps against the specification. It needs every event
// that another node may have observed, even from a process that was killed.

// recorder writes the events of this node's cores to a file for 'viewstamp trace'. It hands each
// event to the operating system before the event's messages are sent. At half of trace.max it
// renames the file to *.old and starts a new one. A write error ends the recording, but not the
// node.
type recorder struct {
	replica int
	path    string
	header  traces.Header
	// half is the size limit of one file.
	half int64
	log  *slog.Logger

	mu     sync.Mutex
	to     *traces.Writer
	last   int64 // The time of the last event; times strictly increase.
	writes int   // Events written so far.
}

// sizeCheckEvents is the number of events between two checks of the file's size.
const sizeCheckEvents = 1024

// openRecorder continues or creates the configured file. It returns nil if none is configured. If
// the node has served before, a new file's header records that earlier steps are missing.
func openRecorder(c Config, list *members.List, served bool, log *slog.Logger) (*recorder, error) {
	if c.Trace.File == "" {
		return nil, nil
	}
	r := &recorder{
		replica: c.Cluster.Replica, path: c.Trace.File, half: int64(c.Trace.Max) / 2, log: log,
		header: record.NodeHeader(list.Voters(0).Count(), c.Trace.Spec),
	}
	if served {
		r.header.Continues = 1 // The true number of earlier steps is unknown.
	}
	var err error
	r.to, err = traces.Append(r.path, r.header)
	if err == nil && !r.to.EarlyPrepare() {
		err = r.rotate(0) // An older version began the file, and its header does not fit these events.
	}
	if err != nil {
		return nil, fmt.Errorf("trace.file: %w", err)
	}
	return r, nil
}

// of returns the function that records a group's events, or nil if recording is off.
func (r *recorder) of(group wire.GroupID) func(vsr.Event) {
	if r == nil {
		return nil
	}
	id := strconv.FormatUint(uint64(group), 10)
	return func(e vsr.Event) {
		if e.Action == vsr.EventRefuse {
			return // Refusals are frequent, and validation does not need them.
		}
		event := record.Event(r.replica, e)
		event.Group = id
		r.mu.Lock()
		defer r.mu.Unlock()
		r.write(event)
	}
}

func (r *recorder) write(e traces.Event) {
	if r.to == nil {
		return
	}
	r.last = max(r.last+1, time.Now().UnixNano())
	e.At = r.last
	err := errors.Join(r.to.Write(e), r.to.Flush())
	r.writes++
	if err == nil && r.writes%sizeCheckEvents == 0 {
		err = r.rotate(r.half)
	}
	if err != nil {
		r.log.Error("recording ends", "file", r.path, "reason", err)
		_ = r.to.Abort() // The first error is already logged.
		r.to = nil
	}
}

// rotate starts a new file if the current one is larger than limit, or is missing.
func (r *recorder) rotate(limit int64) error {
	info, err := os.Stat(r.path)
	switch {
	case errors.Is(err, fs.ErrNotExist): // Another program has removed it.
	case err != nil:
		return err
	case info.Size() <= limit:
		return nil
	}
	header := r.header
	header.Continues = max(header.Continues, r.to.Steps())
	if err := r.to.Close(); err != nil {
		return err
	}
	if info != nil {
		if err := os.Rename(r.path, r.path+".old"); err != nil {
			return err
		}
	}
	r.to, err = traces.Append(r.path, header)
	return err
}

func (r *recorder) close() error {
	if r == nil {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.to == nil {
		return nil
	}
	err := r.to.Close()
	r.to = nil
	return err
}
