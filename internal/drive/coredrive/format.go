package coredrive

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/core"
)

// This file writes and reads stored runs. The package comment has their format.

const (
	// formatVersion is the newest version of that format. Version 2 has added the setting down.
	formatVersion = 2
	// StepsMax is the most steps of a stored run. A host gets old messages again at many steps, so
	// the time of a run grows with the square of its length.
	StepsMax = 1000
	// epochsMax is the most epochs of a stored run.
	epochsMax = 8
)

// words builds a line.
type words []string

func (w *words) add(isSet bool, parts ...any) {
	if isSet {
		*w = append(*w, fmt.Sprint(parts...))
	}
}

func replicasText(set core.Replicas) string {
	return lists.Join(set.Members(), ",", func(id int) string { return fmt.Sprint("r", id) })
}

// String returns the step as a line of a stored run.
func (s Step) String() string {
	line, uses, c := words{s.Kind.String(), fmt.Sprint("r", s.Replica)}, choicesOf(s.Kind), &s.Crash
	line.add(slices.Contains(uses, choicePeer), "peer=r", s.Peer)
	line.add(s.View != 0, "view=", viewText(s.View))
	line.add(slices.Contains(uses, choiceOp), "op=", s.Op.String())
	line.add(s.Votes != 0, "votes=", replicasText(s.Votes))
	line.add(c.Landed != LandsNothing, "landed=", landingNames[c.Landed])
	line.add(c.Marker, "marker")
	line.add(c.Power != KeepsPower, "power_loss=", tearNames[c.Power])
	line.add(c.Torn.Op != 0, "torn=", c.Torn.String())
	for _, corruption := range c.Corrupt {
		line.add(true, "corrupt_", partNames[corruption.Part], "=", corruption.String())
	}
	line.add(c.LostView != 0, "corrupt_log_view=", viewText(c.LostView))
	line.add(c.Garbage, "corrupt_end")
	line.add(c.LostSnapshot, "corrupt_snapshot")
	return strings.Join(line, " ")
}

// String returns the text that [Parse] reads.
func (r *Run) String() string {
	var lines []string
	for line := range strings.Lines(r.Comment) {
		lines = append(lines, "# "+strings.TrimSpace(line))
	}
	head := words{"run", fmt.Sprint("version=", r.version()), fmt.Sprint("replicas=", r.Replicas)}
	for _, voters := range r.Voters {
		head.add(true, "voters=", replicasText(voters))
	}
	head.add(r.Replicated, "replicated")
	head.add(r.Checkpoints, "checkpoints")
	head.add(r.Down != 0, "down=", replicasText(r.Down))
	lines = append(lines, strings.Join(head, " "))
	return strings.Join(append(lines, lists.Map(r.Steps, Step.String)...), "\n") + "\n"
}

// version returns the oldest version of the format that has the run's settings.
func (r *Run) version() int {
	if r.Down != 0 {
		return formatVersion
	}
	return 1
}

// Parse reads a stored run.
//
// Errors: the text is no such run. The error names the line.
func Parse(text string) (*Run, error) {
	r := &Run{}
	for i, line := range strings.Split(text, "\n") {
		line, comment, _ := strings.Cut(line, "#")
		var err error
		switch fields := strings.Fields(line); {
		case len(fields) == 0 && r.Replicas == 0:
			r.Comment = strings.TrimSpace(r.Comment + "\n" + strings.TrimSpace(comment))
		case len(fields) == 0:
		case r.Replicas == 0:
			err = r.parseHead(fields)
		case len(r.Steps) == StepsMax:
			err = fmt.Errorf("a run has at most %d steps; split this one", StepsMax)
		default:
			err = r.parseStep(fields)
		}
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", i+1, err)
		}
	}
	if len(r.Steps) == 0 {
		return nil, errors.New("found no step, expected a run that 'trace play --save' has written")
	}
	return r, nil
}

func (r *Run) parseHead(fields []string) (err error) {
	if len(fields) < 3 || fields[0] != "run" || fields[1] != "version=1" && fields[1] != "version=2" {
		return fmt.Errorf("found %.40q, expected \"run version=V replicas=N\" with a V of 1 to %d",
			strings.Join(fields, " "), formatVersion)
	}
	count, _ := strings.CutPrefix(fields[2], "replicas=")
	if r.Replicas, err = strconv.Atoi(count); err != nil || r.Replicas < 2 ||
		r.Replicas > core.ReplicasMax {
		return fmt.Errorf("found %.40q, expected replicas=2 to %d", fields[2], core.ReplicasMax)
	}
	for _, field := range fields[3:] {
		if err := r.parseSetting(field); err != nil {
			return err
		}
	}
	switch {
	case len(r.Voters) > 0 && r.Voters[0] != 1<<r.founders()-1:
		return errors.New("the first voters must be the replicas from r0 on, without a gap")
	case r.Down != 0 && fields[1] == "version=1":
		return errors.New("version 1 has no setting down; write version=2")
	case r.Down.Count() == r.Replicas:
		return errors.New("all replicas are down; leave those running that must go on")
	}
	return nil
}

func (r *Run) parseSetting(field string) (err error) {
	switch key, value, _ := strings.Cut(field, "="); {
	case field == "replicated":
		r.Replicated = true
	case field == "checkpoints":
		r.Checkpoints = true
	case key == "down" && r.Down == 0:
		r.Down, err = r.parseReplicas(value)
	case key == "voters" && len(r.Voters) < epochsMax:
		var voters core.Replicas
		voters, err = r.parseReplicas(value)
		r.Voters = append(r.Voters, voters)
	default:
		err = fmt.Errorf("found %.40q, expected replicated, checkpoints, one down=r0,r1, or "+
			"voters=r0,r1 for each of at most %d epochs", field, epochsMax)
	}
	return err
}

func (r *Run) parseStep(fields []string) (err error) {
	var s Step
	names := lists.Map(core.Kinds(), core.Kind.String)
	i := slices.Index(names, fields[0])
	if i < 0 || len(fields) < 2 {
		return fmt.Errorf("found %.40q, expected an action of Core and a replica, as in \"Request r0\"",
			strings.Join(fields, " "))
	}
	s.Kind = core.Kinds()[i]
	if s.Replica, err = r.parseReplica(fields[1]); err != nil {
		return err
	}
	for _, field := range fields[2:] {
		if s.Kind == core.Restart {
			err = r.parseCrash(&s.Crash, field)
		} else {
			err = r.parseChoice(&s.Choice, field)
		}
		if err != nil {
			return err
		}
	}
	if s.Crash.Torn != (Name{}) && s.Crash.Power == KeepsPower {
		return errors.New("only a power loss tears a batch; add power_loss=PART, or remove torn")
	}
	r.Steps = append(r.Steps, s)
	return nil
}

func (r *Run) parseChoice(c *Choice, field string) (err error) {
	key, value, _ := strings.Cut(field, "=")
	switch uses := choicesOf(c.Kind); {
	case !slices.Contains(uses, key):
		err = fmt.Errorf("found %.40q, but the choices of %s are %q", field, c.Kind, uses)
	case key == choicePeer:
		c.Peer, err = r.parseReplica(value)
	case key == choiceView:
		c.View, err = r.parseView(value)
	case key == choiceOp:
		c.Op, err = r.parseName(value)
	case key == choiceVotes:
		c.Votes, err = r.parseReplicas(value)
	}
	return err
}

func (r *Run) parseCrash(c *Crash, field string) (err error) {
	key, value, _ := strings.Cut(field, "=")
	partName, isCorruption := strings.CutPrefix(key, "corrupt_")
	switch part := slices.Index(partNames, partName); {
	case key == "landed":
		c.Landed, err = parseEnum[Landing](landingNames, value)
	case field == "marker":
		c.Marker = true
	case key == "power_loss":
		c.Power, err = parseEnum[Tear](tearNames, value)
	case key == "torn":
		c.Torn, err = r.parseName(value)
	case isCorruption && part >= 0:
		c.Corrupt = append(c.Corrupt, Corruption{Part: Part(part)})
		c.Corrupt[len(c.Corrupt)-1].Name, err = r.parseName(value)
	case key == "corrupt_log_view":
		c.LostView, err = r.parseView(value)
	case field == "corrupt_end":
		c.Garbage = true
	case field == "corrupt_snapshot":
		c.LostSnapshot = true
	default:
		err = fmt.Errorf("found %.40q, expected a part of a crash; 'viewstamp trace play --help' "+
			"lists them", field)
	}
	return err
}

func parseEnum[T ~uint8](names []string, text string) (T, error) {
	if i := slices.Index(names, text); i > 0 {
		return T(i), nil
	}
	return 0, fmt.Errorf("found %.40q, expected one of %s", text, strings.Join(names[1:], ", "))
}

func (r *Run) parseReplica(text string) (int, error) {
	for id := range r.Replicas {
		if text == fmt.Sprint("r", id) {
			return id, nil
		}
	}
	return 0, fmt.Errorf("found %.40q, expected a replica from r0 to r%d", text, r.Replicas-1)
}

func (r *Run) parseReplicas(text string) (set core.Replicas, _ error) {
	for name := range strings.SplitSeq(text, ",") {
		id, err := r.parseReplica(name)
		if err != nil {
			return 0, err
		}
		set |= core.Only(id)
	}
	return set, nil
}

// parseView is the inverse of viewText.
func (r *Run) parseView(text string) (core.View, error) {
	epochText, usedText, hasEpoch := strings.Cut(text, ".")
	if !hasEpoch {
		epochText, usedText = "0", text
	}
	epoch, epochErr := strconv.ParseUint(epochText, 10, 8)
	used, usedErr := strconv.ParseUint(usedText, 10, 16)
	if epochErr != nil || usedErr != nil || int(epoch) >= max(len(r.Voters), 1) {
		return 0, fmt.Errorf("found %.40q, expected a view such as 2, or 1.2 if the run has an epoch 1",
			text)
	}
	return core.View(members.EpochNumber(epoch).First()) + core.View(used), nil
}

// parseName is the inverse of [Name.String].
func (r *Run) parseName(text string) (Name, error) {
	if text == "none" {
		return Name{}, nil
	}
	opText, viewText, hasView := strings.Cut(text, "@")
	op, err := strconv.ParseUint(opText, 10, 16)
	if err != nil || !hasView || op == 0 {
		return Name{}, fmt.Errorf("found %.40q, expected an op and its view, such as 2@1, or none", text)
	}
	view, err := r.parseView(viewText)
	return Name{op, view}, err
}
