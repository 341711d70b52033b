package iggysim

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/input"
	"github.com/viewstamp/viewstamp/traces"
)

// Source is one log.
type Source struct {
	Path string
	// Replica is who wrote the lines that do not name a replica, or [AnyReplica]. Lines that
	// name another one are lost: they do not belong here.
	Replica int
	// Open opens the log, for each of two passes; nil means the file, pipe or "-" at Path.
	Open func() (io.ReadCloser, error)
}

// spooled returns the source in a form that can be opened twice, which a pipe cannot.
func (s Source) spooled() (_ Source, remove func(), err error) {
	if s.Open != nil {
		return s, func() {}, nil
	}
	path, remove, err := input.Spool(s.Path)
	s.Open = func() (io.ReadCloser, error) { return os.Open(path) }
	return s, remove, err
}

// AnyReplica is the replica of a log that holds the lines of all.
const AnyReplica = -1

// lineMax is the size, in bytes, of the longest line that can be an event.
const lineMax = 64 << 10

// cursor reads one log, one event at a time.
type cursor struct {
	source  Source
	index   int // Its place in Header.Files.
	file    io.Closer
	in      *input.Lines
	summary *Summary // Of the pass, shared with the other cursors.

	// The event in hand, valid unless done.
	next placed
	time string
	done bool
}

func openCursor(s Source, index int, summary *Summary) (*cursor, error) {
	file, err := s.Open()
	if err != nil {
		return nil, fmt.Errorf("open log: %w", err)
	}
	in := input.NewLines(input.Decode(file), lineMax)
	return &cursor{source: s, index: index, file: file, in: in, summary: summary}, nil
}

// advance puts the next event in hand.
func (c *cursor) advance() error {
	for {
		line, err := c.in.Next()
		fits := !errors.Is(err, input.ErrLineTooLong)
		if errors.Is(err, io.EOF) {
			c.done = true
			return nil
		}
		if err != nil && fits {
			return fmt.Errorf("read log %s:%d: %w", c.source.Path, c.in.Number(), err)
		}
		c.summary.Lines++
		if c.take(clean(string(line)), fits) {
			return nil
		}
	}
}

// take puts the event of a line in hand, or reports that it has none.
func (c *cursor) take(line string, fits bool) bool {
	time, text, event := split(line)
	if time != "" {
		c.time = time
	}
	if !event {
		return c.foreign(line)
	}
	next, err := eventOf(fieldsOf(text), c.source.Replica)
	switch {
	case !fits:
		err = fmt.Errorf("more than %d bytes", lineMax)
	case err != nil && !c.in.Terminated():
		err = fmt.Errorf("the log is truncated inside this line: %w", err)
	case err == nil && c.source.Replica != AnyReplica && next.event.Replica != c.source.Replica:
		err = fmt.Errorf("replica %d in the log of replica %d", next.event.Replica,
			c.source.Replica)
	}
	if err != nil {
		c.summary.Missed++
		if len(c.summary.Lost) < lostMax {
			c.summary.Lost = append(c.summary.Lost, Lost{c.source.Path, c.in.Number(), err.Error()})
		}
		next = gap(err.Error())
	} else {
		c.summary.Events++
	}
	c.hold(next)
	return true
}

func (c *cursor) hold(next placed) {
	next.event.Origin = &traces.Origin{File: c.index, Line: c.in.Number()}
	c.next = next
}

// restartText is the message of a replica that has begun anew from its superblock.
const restartText = "restored group view from its superblock"

// foreign counts a line of another target. It may tell of a restart.
func (c *cursor) foreign(line string) bool {
	c.summary.Foreign++
	at := strings.Index(line, restartText)
	if at < 0 {
		return false
	}
	fields := fieldsOf(line[at:])
	if _, found := fields["replica_id"]; !found && fields["replica"] != "" {
		fields["replica_id"] = fields["replica"]
	}
	fields["sim_event"] = ActionRestarted
	next, err := eventOf(fields, c.source.Replica)
	if err != nil && fields["replica_id"] == "" && c.source.Replica == AnyReplica {
		next = gap("a restart of a replica that the line does not name")
	} else if err != nil { // No group: all of them.
		fields["plane"] = "metadata"
		if next, err = eventOf(fields, c.source.Replica); err != nil {
			next = gap("a restart: " + err.Error())
		}
		next.event.Group = ""
	}
	c.hold(next)
	return true
}

// gap is the event of a lost line.
func gap(reason string) placed {
	return placed{event: traces.Event{
		Action: ActionGap, Stutter: true, Args: traces.Args{Reason: reason},
		Open: []string{"status", "view", "log_view", "commit_max"},
	}}
}
