package tracemerge

import (
	"errors"
	"fmt"
	"io"
	"reflect"

	"github.com/viewstamp/viewstamp/internal/runtime/record"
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
	// cuts describes the files that have ended inside a line.
	cuts []string
}

// pending is a file whose first event has been read, and not taken.
type pending struct {
	File
	first *traces.Event
}

// sourcesOf assigns each file that has an event to its replica.
func sourcesOf(files []File) ([]*source, error) {
	var sources []*source
	var begun []pending
	byReplica := map[int]*source{}
	for _, f := range files {
		first, err := f.Reader.Next()
		if cutLine(err) > 0 || errors.Is(err, io.EOF) {
			continue
		} else if err != nil {
			return nil, err
		}
		for _, earlier := range begun {
			if reflect.DeepEqual(*earlier.first, first) {
				return nil, fmt.Errorf("merge trace %s: it begins as %s does, expected each file once",
					f.Path, earlier.Path)
			}
		}
		next := pending{File: f, first: &first}
		begun = append(begun, next)
		if s := byReplica[first.Replica]; s != nil {
			s.files = append(s.files, next)
		} else {
			s = &source{files: []pending{{File: f}}, head: first, path: f.Path}
			sources, byReplica[first.Replica] = append(sources, s), s
		}
	}
	return sources, nil
}

// cutLine returns the line in which a file has ended, or 0. A process that was killed may have left
// half a line. It has sent no message of that step, so the events before that line are complete.
func cutLine(err error) int {
	if bad, is := errors.AsType[*traces.FormatError](err); is && bad.Truncated {
		return max(bad.Line, 1)
	}
	return 0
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
	switch next, err := f.Reader.Next(); {
	case cutLine(err) > 0:
		s.cuts = append(s.cuts, fmt.Sprintf("%s is truncated in line %d", f.Path, cutLine(err)))
	case !errors.Is(err, io.EOF):
		s.head = next
		return err
	}
	s.files = s.files[1:]
	if !s.hasEnded() {
		s.head, s.path = record.Fault(s.head.Replica, traces.FaultDisk), s.files[0].Path
		s.head.At = s.files[0].first.At
	}
	return nil
}
