package scenario

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/record"
	"github.com/viewstamp/viewstamp/internal/sim"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/traces"
)

// The limits of a playground session, whose text may come from a stranger's link.
const (
	playBytesMax    = 100_000
	playStepsMax    = 2000
	playRequestsMax = 26 // The page names them a to z.
	playTicksMax    = 20_000
	playPacketsMax  = 200
)

// frame is one step of a session and the cluster after it.
type frame struct {
	move

	Command  string            `json:"command"` // repeats this step alone
	Note     string            `json:"note"`    // the latest comment
	Output   []string          `json:"output,omitempty"`
	Replicas []snapshot        `json:"replicas"`
	Flight   []*message        `json:"flight"`
	Drops    []message         `json:"drops,omitempty"`
	Requests []string          `json:"requests"` // waiting, answered, refused or lost
	Broken   map[string]string `json:"broken"`
	// Judged is set if Core judges the steps. Refused is then the first step that it has refused.
	Judged  bool   `json:"judged"`
	Refused string `json:"refused,omitempty"`
	// Votes are those that a primary-elect has merged in this step.
	Votes []*message `json:"votes,omitempty"`
	// Unused are the replicas whose votes it has received, and has left out of that merge.
	Unused []int `json:"unused,omitempty"`
}

// message describes a packet, a reply or a filter. The client, and "any replica", are -1.
type message struct {
	ID   int    `json:"id"` // of a reply: the request's number
	Kind string `json:"kind"`
	From int    `json:"from"`
	To   int    `json:"to"`
	View uint64 `json:"view"`
	Op   uint64 `json:"op"`
	content
}

type event struct {
	Replica int               `json:"replica"`
	Action  string            `json:"action"`
	Args    map[string]string `json:"args"`
}

func messageOf(p sim.Packet) *message {
	op := opOf(p.Message)
	if commit, is := p.Message.(*wire.Commit); is {
		op = uint64(commit.Commit)
	}
	kind, view := p.Message.Command().String(), uint64(p.Message.InView())
	return &message{
		ID: p.Number, Kind: kind, From: p.From, To: p.To, View: view, Op: op,
		content: contentOf(p.Message),
	}
}

func eventOf(replica int, e vsr.Event) event {
	args := map[string]string{}
	for _, field := range traces.ArgFields(record.Event(replica, e).Args) {
		args[field.Name] = field.Value
	}
	return event{replica, string(e.Action), args}
}

// Play is the engine of the playground. Request and answer are JSON for the playground's page, and
// may change with it. The request {"text", "from", "save", "compare"} holds a scenario. The answer
// has "frames", one for each step from number from on, and "error" if the scenario could not be run
// to its end. With save, "file" is the scenario with its output filled in. With compare, "differs"
// says where such a file differs from its run.
func Play(request []byte) []byte {
	var in struct {
		Text    string
		From    int
		Save    bool
		Compare bool
	}
	var out struct {
		Frames  []json.RawMessage `json:"frames,omitempty"`
		File    string            `json:"file,omitempty"`
		Error   string            `json:"error,omitempty"`
		Differs string            `json:"differs,omitempty"`
	}
	err := json.Unmarshal(request, &in)
	if err == nil {
		out.Frames, err = playAtItsLevel(in.Text, in.From)
	}
	if err == nil && in.Save {
		out.File, err = save(in.Text)
	}
	if err == nil && in.Compare {
		out.Differs, err = compare(in.Text)
	}
	if at := (*FormatError)(nil); errors.As(err, &at) {
		out.Error = fmt.Sprintf("line %d: %.400s", at.Line, at.Text)
	} else if err != nil {
		out.Error = err.Error()
	}
	answer, _ := json.Marshal(out) // Strings and valid JSON cannot fail.
	return answer
}

// playAtItsLevel plays a scenario at the feature level at which [Run] runs it.
func playAtItsLevel(text string, from int) ([]json.RawMessage, error) {
	if len(text) > playBytesMax {
		return nil, fmt.Errorf("the playground reads at most %d bytes; use 'viewstamp sim scenario'",
			playBytesMax)
	}
	blocks, err := parse("", text)
	if err != nil {
		return nil, err
	}
	// Only play enforces the limits, so it comes before each run.
	passes := func(unsealed bool) bool {
		result, err := runBlocks("", blocks, unsealed)
		return err == nil && result.Passed()
	}
	frames, err := play(blocks, from, false)
	if leavesLevelOpen(blocks) && (err != nil || !passes(false)) {
		if older, err := play(blocks, from, true); err == nil && passes(true) {
			return older, nil
		}
	}
	return frames, err
}

func play(blocks []block, from int, unsealed bool) (frames []json.RawMessage, err error) {
	s, steps, note, inNote := &stage{unsealed: unsealed}, 0, "", false
	s.onStep = func(command string) error {
		if steps > playStepsMax || len(s.cluster.Packets()) > playPacketsMax {
			return fmt.Errorf("a session has at most %d steps and %d messages in flight; go back, "+
				"or start again", playStepsMax, playPacketsMax)
		}
		if steps++; steps > from {
			frames = append(frames, s.frame(command, note))
		}
		s.out = nil
		return nil
	}
	for _, b := range blocks {
		for _, line := range b.text {
			if strings.HasPrefix(line, checksumPrefix) {
				continue
			}
			if comment, is := strings.CutPrefix(line, "#"); is {
				if !inNote {
					note = ""
				}
				note, inNote = fmt.Sprintf("%.1000s", strings.TrimSpace(note+comment)), true
				continue
			}
			c := b.commands[0]
			b.commands, inNote = b.commands[1:], false
			if s.down != "" && c.name != "check" {
				continue
			}
			if err = s.playable(c); err == nil {
				err = s.do(s.withLevel(c))
			}
			if err != nil {
				return frames, &FormatError{Line: c.line, Text: err.Error()}
			}
		}
		inNote = false
	}
	return frames, err
}

// playable refuses a command that the playground cannot show, or that exceeds its limits.
func (s *stage) playable(c command) error {
	n, _ := c.number("n", 1) // The command itself reports a malformed number.
	replicas, _ := c.number("replicas", 3)
	switch {
	case c.name == "cluster" && (s.cluster != nil || replicas != 3 && replicas != 5):
		return errors.New("the playground shows one cluster of 3 or 5 replicas")
	case c.name == "request" && n > playRequestsMax-s.requests:
		return fmt.Errorf("a session has at most %d requests; go back, or start again", playRequestsMax)
	case (c.name == "tick" || c.name == "elect") && n > playTicksMax-s.ticks:
		return fmt.Errorf("a session has at most %d ticks; use 'viewstamp sim scenario'", playTicksMax)
	case len(c.args) > 9 || len(s.drops)+len(s.rules) > 50 && c.name != "heal":
		return errors.New("a command has at most 9 arguments, and a session 50 packet filters")
	}
	return nil
}

func (s *stage) frame(command, note string) json.RawMessage {
	const eventsMax = 20 // A command such as tick may cause thousands.
	f := frame{
		move: s.move, Command: command, Note: note, Replicas: s.replicas, Flight: []*message{},
		Requests: append([]string{}, s.outcomes...), Broken: s.broken,
		Judged: s.server != nil, Refused: s.rejection,
	}
	f.Events = f.Events[:min(len(f.Events), eventsMax)]
	f.Votes, f.Unused = s.mergedVotes()
	if f.Kind == "check" {
		f.Output = s.out
	}
	f.Flight = append(f.Flight, lists.Map(s.cluster.Packets(), messageOf)...)
	for _, d := range s.drops {
		f.Drops = append(f.Drops, message{Kind: d.command, From: d.from, To: d.to, Op: d.op})
	}
	text, _ := json.Marshal(f) // A frame holds only strings and numbers.
	return text
}
