package states

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/viewstamp/viewstamp/internal/util/input"
)

// Format is the name in the header of a recording.
const Format = "viewstamp.states"

// LineMax is the longest line of a recording, in bytes.
const LineMax = 16 << 20

// IsHeader reports whether a line is the header of a recording.
func IsHeader(line []byte) bool {
	var header struct{ Format string }
	return json.Unmarshal(line, &header) == nil && header.Format == Format
}

// Verdict is the result for a recording.
type Verdict struct {
	Violation, Deviation *Finding // At is a line of the file.
	// Excused has the first breach of each ignored rule.
	Excused []*Finding
	Counts  Counts
	// Undecided says why a recording without a finding has not passed, or is empty.
	Undecided string
	// Ignored names the optional fields that had a value of another type; see [IgnoredNote].
	Ignored []string
}

// CheckRecording checks a text of the format viewstamp.states. path names it in errors, which
// report a malformed text. ignore is [Checker.Ignore].
func CheckRecording(text io.Reader, path string, ignore ...string) (Verdict, error) {
	var v Verdict
	var c *Checker
	lines := input.NewLines(text, LineMax)
	for c == nil || c.Violation == nil {
		line, err := lines.Next()
		switch {
		case err != nil:
		case c == nil:
			c, err = readHeader(line, ignore)
		default:
			err = v.addLine(c, lines.Number(), line)
		}
		if c != nil && errors.Is(err, io.EOF) {
			break
		}
		cut := errors.Is(err, input.ErrTruncated) || errors.Is(err, ErrSyntax) && !lines.Terminated()
		if c != nil && cut {
			v.Undecided = fmt.Sprintf("the file is truncated in line %d; the earlier lines were checked",
				lines.Number())
			break
		}
		if errors.Is(err, input.ErrLineTooLong) {
			err = fmt.Errorf("the line is longer than %d MiB; record a shorter run", LineMax>>20)
		}
		if err != nil {
			return Verdict{}, fmt.Errorf("%s:%d: %w", path, lines.Number(), err)
		}
	}
	v.Violation, v.Deviation, v.Excused, v.Counts = c.Violation, c.Deviation, c.Excused, c.Counts
	if v.Undecided == "" && v.Counts.Committed == 0 {
		v.Undecided = "agreement was never checked, because no op was committed; record a longer run"
	}
	return v, nil
}

func readHeader(line []byte, ignore []string) (*Checker, error) {
	var h struct {
		Format, Recovery  string
		Version, Replicas int
	}
	switch err := Decode(line, &h); {
	case err != nil:
		return nil, fmt.Errorf("header: %w", err)
	case h.Format != Format || h.Version != 1:
		return nil, fmt.Errorf("the format is %.40q, version %d; this release reads %s version 1",
			h.Format, h.Version, Format)
	case h.Replicas < 1 || h.Replicas > ReplicasMax:
		return nil, fmt.Errorf(`"replicas" is %d or missing; expected 1 to %d`, h.Replicas, ReplicasMax)
	}
	c := New(h.Replicas)
	c.InferRestarts, c.unit, c.Ignore = h.Recovery != "none", "line", ignore
	return c, nil
}

func (v *Verdict) addLine(c *Checker, number int, line []byte) error {
	var l struct {
		Wire
		Replica *int     `json:"replica"`
		Sent    []string `json:"sent"`
		Restart bool     `json:"restart"`
		Replies []struct {
			Client string `json:"client"`
			Number int    `json:"number"`
		} `json:"replies"`
	}
	if err := Decode(line, &l); err != nil {
		return err
	}
	if l.Replica == nil && IsHeader(line) {
		return errors.New("a second header; record each run in a file of its own")
	}
	if l.Replica == nil || *l.Replica < 0 || *l.Replica >= len(c.replicas) {
		return fmt.Errorf(`"replica" is missing or out of range; the header allows 0 to %d`,
			len(c.replicas)-1)
	}
	state, err := l.State()
	if err != nil {
		return err
	}
	v.Ignored = Union(v.Ignored, l.Ignored())
	step := Step{Replica: *l.Replica, State: state, Sent: l.Sent, Restart: l.Restart}
	if l.Sent == nil {
		step.Sent = []string{"not recorded"} // Such a kind may stand for any message.
	}
	for _, reply := range l.Replies {
		step.Replies = append(step.Replies, Entry(reply.Client, reply.Number))
	}
	step.Init = c.looksInitial(step)
	c.Add(number, step)
	return nil
}
