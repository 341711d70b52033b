package conform

import (
	"fmt"
	"strings"

	"github.com/viewstamp/viewstamp/internal/judge/corecheck"
	"github.com/viewstamp/viewstamp/model/vsr"
	"github.com/viewstamp/viewstamp/traces"
)

// Report is the result of validating a trace. The model explains an event if it has a step that
// matches the event.
type Report struct {
	Path     string
	Events   int // Events that the model explains.
	Stutters int // Those among them that are no action of the model.
	Groups   int // Groups that had an event.
	// Fields counts the state fields of those events, and Compared counts the ones that were compared
	// with the model.
	Compared, Fields int
	// Checkpoints and Installs count the checkpoints that replicas took and installed. The checker
	// verifies that each has the op and checksum of a committed entry, but not its contents.
	Checkpoints, Installs int
	// States is the largest number of model states that explained a prefix at once: 1 means
	// that the trace left no choice.
	States int
	// Mismatch is the first event that no step of the model explains, or nil.
	Mismatch *Mismatch
	// Undecided says why a trace without a mismatch has not passed. The check of a group may have had
	// to stop, because of a disk fault, an unrecorded field or a change of members. Or no event had a
	// checksum, so the replicas' logs could not be compared. Undecided is empty if neither applies.
	Undecided string
}

// Passed reports whether the model explains the whole trace.
func (r Report) Passed() bool { return r.Mismatch == nil && r.Undecided == "" }

// Checker checks the events of one trace in order, and each group separately. The cost of an event
// depends on the number of ops that some replica of the group has not executed, and not on the
// length of the trace. For older ops it keeps only the checksums, about 50 bytes each, until every
// replica has a checkpoint that covers them. It is not safe for concurrent use.
type Checker struct {
	config vsr.Config
	path   string
	// compact is set if the header says that replicas take checkpoints.
	compact bool
	// The checker removes ops that all replicas have executed from its model states (history.go). The
	// field every is the least number of ops that it removes at a time. With 0 it never removes any.
	every  vsr.Op
	groups map[string]*checker
	report Report
	// open names the fields that no event records, and lossy is set if disks may lose data. Both come
	// from the header.
	open  []string
	lossy bool
	// needsChecksum is set once an event has a committed op or an open (unrecorded) field. hasChecksum
	// is set once an event gives the checksum of an op. If only the first is set, agreement was not
	// checked, and the result is undecided.
	needsChecksum, hasChecksum bool
	// core validates a trace of version 3 against Core.tla (core.go). It is nil for other versions,
	// which are validated against the model of VSR.tla.
	core *corecheck.Checker
	// basic validates a trace of version 3 against the smaller specification VSR.tla too. It is nil if
	// the run uses features that VSR.tla lacks.
	basic *Checker
}

// checker validates the events of one replica group. An explanation is a model state that fits the
// events so far. The field named now holds all current explanations.
type checker struct {
	config vsr.Config
	// compact says that replicas take checkpoints: see checkpoint.go and hole.go.
	compact bool
	// key appends the model's encoding of a state, by which duplicate states are found.
	key func(dst []byte, s vsr.State) []byte
	now []explanation
	// incarnations has each replica's incarnation (the identifier of its boot) in its latest event
	// (R4).
	incarnations map[int]string
	seen         checkpoints
	// past has the ops that all replicas have executed, and that were removed from the explanations in
	// now. every is Checker.every.
	past  history
	every vsr.Op
	// blind names a field that the trace omits, although the checker needs it to infer unrecorded
	// steps. It is empty if there is none. untrusted is set once a replica has reported that its log
	// may lack acknowledged ops (in_doubt). An abandoned group is not checked any further.
	blind                string
	untrusted, abandoned bool
}

// New returns a checker for the trace with the given header. path identifies the trace in errors.
//
// The error is a [traces.FormatError] if the trace cannot be checked at all, for example because
// the model does not support its number of replicas.
func New(header traces.Header, path string) (*Checker, error) {
	if header.Version >= traces.VersionChoices {
		return newForCore(header, path)
	}
	bad := func(got, want string) error {
		return &traces.FormatError{Path: path, Line: 1, Got: got, Want: want}
	}
	if n := header.Replicas; n < 1 || n > vsr.NMax {
		return nil, bad(fmt.Sprint(n), fmt.Sprintf("1 to %d replicas", vsr.NMax))
	}
	config := vsr.Config{
		N: header.Replicas, Drivers: vsr.Walk, EarlyPrepare: header.EarlyPrepare,
		MaxRequest: vsr.Unbounded, MaxView: vsr.Unbounded, MaxCrash: vsr.Unbounded,
	}
	if err := Quorums(header, path); err != nil {
		return nil, err
	}
	if header.CommitDrivers != "" {
		parsed, err := vsr.ParseDrivers(header.CommitDrivers)
		if err != nil {
			return nil, bad(err.Error(), "a shape of commit drivers that the model knows")
		}
		config.Drivers = parsed
	}
	return &Checker{
		config: config, path: path, compact: header.Checkpoints,
		groups: map[string]*checker{}, every: settleEvery,
		report: Report{Path: path, States: 1},
		open:   header.Open, lossy: header.LossyDisks,
	}, nil
}

// Quorums returns a [*traces.FormatError] if the header states other quorum sizes than the model's
// (R12), and nil otherwise. Such a trace is well formed, but cannot conform, whatever its events
// are. header.Replicas must be from 1 to [vsr.NMax].
func Quorums(header traces.Header, path string) error {
	sizes := (&vsr.Config{N: header.Replicas}).Quorums()
	quorum := traces.Quorum{
		Replication: sizes.Replication, ViewChange: sizes.ViewChange, Nack: sizes.Nack,
	}
	if header.Quorum == (traces.Quorum{}) || header.Quorum == quorum {
		return nil
	}
	return &traces.FormatError{
		Path: path, Line: 1, Got: fmt.Sprintf("%+v", header.Quorum),
		Want: fmt.Sprintf("the model's quorums %+v", quorum),
	}
}

// Add checks the next event. It returns nil if the model explains the event, or if the check of its
// group has become undecided. After a mismatch, every call returns that mismatch again.
func (c *Checker) Add(e traces.Event) *Mismatch {
	if c.report.Mismatch != nil {
		return c.report.Mismatch
	}
	if c.core != nil {
		return c.addToCore(&e)
	}
	g := c.group(e.Group)
	if g.abandoned {
		return nil
	}
	if e.Epoch != nil {
		c.giveUp(g, fmt.Sprintf("the members change at line %d, and the model has fixed voters",
			e.Line()))
		return nil
	}
	e = masked(e, c.open)
	g.note(e)
	next := g.take(e)
	if bootFault := g.boot(e); len(next) == 0 || bootFault != "" {
		// Restore the old ops that were removed, so that the report has the trace's op numbers.
		g.bringBackAll()
		m := g.mismatch(e, bootFault)
		m.Path = c.path
		// The mismatch proves no bug if a disk fault or an unrecorded field may explain it. Neither can
		// explain a wrong incarnation.
		if why := g.excuse(e, c.lossy); why != "" && bootFault == "" {
			line, _, _ := strings.Cut(m.String(), "\n")
			c.giveUp(g, why+": "+line)
			return nil
		}
		c.report.Mismatch = m
		return m
	}
	if len(next) > explanationsMax {
		c.giveUp(g, fmt.Sprintf("more than %d model states fit the trace at line %d; "+
			"record more of its open fields", explanationsMax, e.Line()))
		return nil
	}
	c.needsChecksum = c.needsChecksum || e.After.CommitMax > 0 || len(e.Open) > 0
	c.hasChecksum = c.hasChecksum || namesOp(e)
	g.now = next
	g.seen.see(e)
	g.putAside()
	c.report.Events++
	c.report.States = max(c.report.States, len(next))
	c.report.Fields += traces.FieldsOfState
	c.report.Compared += compared(e)
	if e.Stutter {
		c.report.Stutters++
	}
	return nil
}

// compared returns how many fields of the event's state are compared with the model.
func compared(e traces.Event) int {
	n := traces.FieldsOfState - 2 // The model lacks incarnation and in_doubt.
	if e.After.HeadChecksum == "" && e.After.OpHead > 0 {
		n--
	}
	if e.After.Stop == "" {
		n--
	}
	for _, field := range e.Open {
		switch field {
		case "status", "view", "log_view", "view_durable", "log_view_durable", "op_head",
			"contiguous", "hollow", "commit_min", "commit_max", "pipeline":
			n--
		}
	}
	return max(n, 0)
}

// Judge is like [Checker.Add], but returns the first line of the mismatch, or "" if there is none.
func (c *Checker) Judge(e traces.Event) string {
	if m := c.Add(e); m != nil {
		line, _, _ := strings.Cut(m.String(), "\n")
		return line
	}
	return ""
}

// Report says how far the model explains the events so far.
func (c *Checker) Report() Report {
	report := c.report
	if c.core != nil {
		report.Groups = c.core.Groups()
		return report
	}
	report.Groups = len(c.groups)
	if report.Undecided == "" && c.needsChecksum && !c.hasChecksum {
		report.Undecided = "agreement was never checked: no event gives the checksum of an op; " +
			"record head_checksum or args.checksum"
	}
	for _, g := range c.groups {
		report.Checkpoints += g.seen.taken
		report.Installs += g.seen.installed
	}
	return report
}

func (c *Checker) group(id string) *checker {
	g := c.groups[id]
	if g == nil {
		start := explanation{state: vsr.Init(c.config), bound: newBinding()}
		g = &checker{
			config: c.config, compact: c.compact, key: vsr.Model(c.config).Key, now: []explanation{start},
			incarnations: map[int]string{}, every: c.every,
		}
		c.groups[id] = g
	}
	return g
}

// Trace checks a whole trace in memory. It returns an error if the trace cannot be checked at all,
// because [New] rejects its header or it has no event.
func Trace(t *traces.Trace) (Report, error) {
	c, err := New(t.Header, t.Path)
	if err != nil {
		return Report{Path: t.Path}, err
	}
	if len(t.Events) == 0 {
		return c.Report(), &traces.FormatError{
			Path: t.Path, Line: 1, Got: "no event", Want: "at least one event to check",
		}
	}
	for _, e := range t.Events {
		if c.Add(e) != nil {
			break
		}
	}
	return c.Report(), nil
}

// boot records the event's incarnation, and returns what is wrong with it, or "". An incarnation
// must change at each Restart, and at no other time (R4). The model has no incarnations.
func (c *checker) boot(e traces.Event) string {
	current, last := e.After.Incarnation, c.incarnations[e.Replica]
	restarted := e.Action == traces.ActionRestart
	c.incarnations[e.Replica] = current
	switch {
	case current == "" || last == "":
		return ""
	case restarted && current == last:
		return fmt.Sprintf("a restart has a new incarnation, but it is %s as before", current)
	case !restarted && current != last:
		return fmt.Sprintf("incarnation want %s, got %s without a restart", last, current)
	}
	return ""
}
