package tracemerge

import (
	"errors"
	"io"

	"github.com/viewstamp/viewstamp/impl/record"
	"github.com/viewstamp/viewstamp/traces"
)

// File is the open trace of one node.
type File struct {
	// Path names the file in messages.
	Path string
	// Reader has not returned an event yet.
	Reader *traces.Reader
}

// source has the events of one replica.
type source struct {
	// files are those that have not ended, in their order. The first has head.
	files []pending
	// head is the next event.
	head traces.Event
	// path is the file that head is from, or the last file once all have ended.
	path string
}

// pending is a file whose first event has been read, and not taken.
type pending struct {
	File
	first *traces.Event
}

// sourcesOf assigns each file that has an event to its replica.
func sourcesOf(files []File) ([]*source, error) {
	var sources []*source
	byReplica := map[int]*source{}
	for _, f := range files {
		first, ok, err := read(f.Reader)
		if err != nil {
			return nil, err
		}
		switch s := byReplica[first.Replica]; {
		case !ok:
		case s != nil:
			s.files = append(s.files, pending{File: f, first: &first})
		default:
			s = &source{files: []pending{{File: f}}, head: first, path: f.Path}
			sources, byReplica[first.Replica] = append(sources, s), s
		}
	}
	return sources, nil
}

// read returns a file's next event. A process that was killed may have left half a line. It has
// sent no message of that step, so the file ends before that line.
func read(reader *traces.Reader) (e traces.Event, ok bool, err error) {
	e, err = reader.Next()
	if bad, is := errors.AsType[*traces.FormatError](err); is && bad.Truncated {
		return e, false, nil
	} else if errors.Is(err, io.EOF) {
		return e, false, nil
	}
	return e, err == nil, err
}

func (s *source) hasEnded() bool { return len(s.files) == 0 }

// advance replaces the head with the next event. A further file of the replica begins at the first
// boot of another data directory, so the loss of the disk comes between the two files.
func (s *source) advance() error {
	f := &s.files[0]
	if f.first != nil {
		s.head, f.first = *f.first, nil
		return nil
	}
	next, ok, err := read(f.Reader)
	if ok || err != nil {
		s.head = next
		return err
	}
	if s.files = s.files[1:]; !s.hasEnded() {
		s.head, s.path = record.Fault(s.head.Replica, traces.FaultDisk), s.files[0].Path
		s.head.At = s.files[0].first.At
	}
	return nil
}
