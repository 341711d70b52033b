package traces

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"

	"go.uber.org/multierr"
)

// ErrClosed says that a writer was used after Close or Abort.
var ErrClosed = errors.New("the trace writer is closed")

// Writer writes a trace one event at a time. It refuses what [Reader] would
// refuse. It is not safe for concurrent use.
type Writer struct {
	out      *bufio.Writer
	name     string
	version  int
	replicas int
	early    bool // The header's EarlyPrepare.
	lines    int  // Lines written, the header included.
	line     bytes.Buffer
	encoder  *json.Encoder // Writes into line.
	err      error         // The first error, which later calls return.
	// finish closes the file, and is nil if the writer does not own one. For a writer made by Create,
	// keep says whether the temporary file replaces the trace or is removed.
	finish  func(keep bool) error
	inPlace *os.File // Set by Append, so that raiseVersion can edit the header in the file.
}

// NewWriter writes the header line, with format and version set. The writer
// buffers: call Flush or Close at the end. It does not close w.
//
// If the header breaks the format, NewWriter writes nothing and returns a [FormatError]. Any other
// error comes from w.
func NewWriter(w io.Writer, h Header) (*Writer, error) {
	t := newWriter(w, "")
	if err := t.writeHeader(h); err != nil {
		return nil, err
	}
	return t, nil
}

func newWriter(w io.Writer, name string) *Writer {
	t := &Writer{out: bufio.NewWriterSize(w, 64<<10), name: name}
	t.encoder = json.NewEncoder(&t.line)
	t.encoder.SetEscapeHTML(false)
	return t
}

func (t *Writer) writeHeader(h Header) error {
	h.Format = Format
	if h.Version < Version || h.Version > VersionReports {
		h.Version = Version
	}
	if h.Groups == nil {
		h.Groups = []Group{}
	}
	if bad := checkHeader(&h); bad != nil {
		return t.at(bad)
	}
	t.version, t.replicas, t.early = h.Version, h.Replicas, h.EarlyPrepare
	return t.writeLine(h)
}

// EarlyPrepare returns the header's EarlyPrepare. After [Append], that is the existing file's
// value.
func (t *Writer) EarlyPrepare() bool { return t.early }

// Version returns the version of the trace. After [Append], that is the existing file's version.
func (t *Writer) Version() int { return t.version }

// Write writes one event. It numbers the steps itself: the first is 1, whatever e.Step says. The
// first event with an epoch raises a file of version 1 to version 2, and fails unless the writer
// came from [Append].
//
// The error is a [FormatError] if the event breaks the format, and otherwise comes from the file.
// After any error nothing more is written, and Write, Flush and Close return that error.
func (t *Writer) Write(e Event) error {
	if t.err != nil {
		return t.err
	}
	e.Step = t.lines // The header is line 1.
	if bad := checkEvent(&e, e.Step, t.version, t.replicas); bad != nil {
		t.err = t.at(bad)
		return t.err
	}
	if e.Epoch != nil && t.version < VersionEpochs {
		t.err = t.raiseVersion()
		if t.err != nil {
			return t.err
		}
	}
	if e.After.Hollow == nil {
		e.After.Hollow = []uint64{}
	}
	if e.After.Pipeline == nil {
		e.After.Pipeline = []uint64{}
	}
	t.err = t.writeLine(e)
	return t.err
}

// Steps returns the number of events written.
func (t *Writer) Steps() int {
	return t.lines - 1
}

// Flush writes the buffered data to the underlying writer.
func (t *Writer) Flush() error {
	if t.err != nil {
		return t.err
	}
	if err := t.out.Flush(); err != nil {
		t.err = fmt.Errorf("write trace: %w", err)
	}
	return t.err
}

// Close flushes. For a writer made by [Create] it also renames the temporary file to the trace's
// path, or removes it if an earlier call has failed. Later calls of Write, Flush and Close return
// [ErrClosed].
func (t *Writer) Close() error {
	err := t.Flush()
	if errors.Is(err, ErrClosed) {
		return err
	}
	t.err = ErrClosed
	return multierr.Combine(err, t.end(err == nil))
}

// Abort abandons the trace. For a writer made by [Create], it removes the temporary file. After
// Close it does nothing, so it can be deferred.
func (t *Writer) Abort() error {
	if errors.Is(t.err, ErrClosed) {
		return nil
	}
	t.err = ErrClosed
	return t.end(false)
}

func (t *Writer) end(keep bool) error {
	if t.finish == nil {
		return nil
	}
	return t.finish(keep)
}

func (t *Writer) writeLine(object any) error {
	t.line.Reset()
	if err := t.encoder.Encode(object); err != nil {
		return fmt.Errorf("encode line %d of the trace: %w", t.lines+1, err)
	}
	if t.line.Len()-1 > LineMax {
		return t.at(wrong(fmt.Sprintf("at most %d bytes in a line", LineMax),
			strconv.Itoa(t.line.Len()-1)))
	}
	if _, err := t.out.Write(t.line.Bytes()); err != nil {
		return fmt.Errorf("write trace: %w", err)
	}
	t.lines++
	return nil
}

// at adds the trace's name and the number of the line that was about to be written to a
// FormatError.
func (t *Writer) at(bad *FormatError) error {
	bad.Path, bad.Line = t.name, t.lines+1
	return bad
}
