package tracefile

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/runtime/record"
	"github.com/viewstamp/viewstamp/traces"
)

// Trace validation lets a replica lose stored data only after a recorded fault. The node cannot
// make that record itself, because data that it has lost through a bug would then pass as a fault.

// Faults returns the names of the faults that [AppendFault] accepts.
func Faults() []string {
	return []string{
		traces.FaultCache, traces.FaultLog, traces.FaultSnapshot, traces.FaultRead, traces.FaultDisk,
		traces.FaultCopy,
	}
}

// ErrNoEvents is returned by [AppendFault] for a trace whose node has not taken a step.
var ErrNoEvents = errors.New("the trace has no event, so its node has nothing to lose")

// AppendFault records in a node's trace that a fault has struck its disk. The node must not be
// running.
func AppendFault(path, fault string) error {
	if !slices.Contains(Faults(), fault) {
		return fmt.Errorf("record fault: found %q, expected one of %v", fault, Faults())
	}
	header, replica, err := readOwner(path)
	if err != nil {
		return fmt.Errorf("record fault in %s: %w", path, err)
	}
	f := &file{path: path}
	err = f.open(header)
	if _, isEncoded := errors.AsType[*traces.FormatError](err); isEncoded {
		return fmt.Errorf("record fault in %s: the file is compressed or converted, expected it as "+
			"its node wrote it", path)
	} else if err != nil {
		return err
	}
	return multierr.Combine(f.write(record.Fault(replica, fault)), f.close())
}

// IsRecording reports whether a file is a trace of version 3 or 4 that holds the steps of only one
// node of a larger cluster.
func IsRecording(path string) bool {
	if info, err := os.Stat(path); path == "-" || err != nil || !info.Mode().IsRegular() {
		return false
	}
	h, err := readHeader(path)
	return err == nil && h.Version >= traces.VersionChoices && h.Order == traces.OrderReplica
}

// readOwner returns the header of one node's trace, and the number of that node.
func readOwner(path string) (_ traces.Header, replica int, err error) {
	reader, err := traces.Open(path)
	if err != nil {
		return traces.Header{}, 0, err
	}
	defer func() { err = multierr.Combine(err, reader.Close()) }()
	h := reader.Header()
	isMerged := h.Replicas != 1 && h.Order != traces.OrderReplica
	if h.Version < traces.VersionChoices || h.Source != traces.SourceNode || isMerged {
		return h, 0, errors.New("expected the file that one node has recorded, in version 3 or 4")
	}
	first, err := reader.Next()
	if errors.Is(err, io.EOF) {
		err = ErrNoEvents
	}
	return h, first.Replica, err
}
