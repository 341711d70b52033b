package conform

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/judge/corecheck"
	"github.com/viewstamp/viewstamp/model/core"
	"github.com/viewstamp/viewstamp/model/vsr"
	"github.com/viewstamp/viewstamp/traces"
)

// A trace of format version 3 or 4 is validated against the specification Core.tla, which has every
// feature of the server. If the run uses only the features of the smaller specification VSR.tla, it
// must be a behaviour of that one too. Only a few simulated runs are that simple, because a real
// node takes checkpoints.

func newForCore(header traces.Header, path string) (*Checker, error) {
	if header.Replicas > core.ReplicasMax || header.Replicas < 0 {
		return nil, &traces.FormatError{
			Path: path, Line: 1, Got: fmt.Sprint(header.Replicas),
			Want: fmt.Sprintf("at most %d replicas", core.ReplicasMax),
		}
	}
	c := &Checker{path: path, report: Report{Path: path, States: 1}}
	c.core = corecheck.ForTrace(header)
	if header.Checkpoints || header.LossyDisks || header.Replicas < 1 || header.Replicas > vsr.NMax {
		return c, nil
	}
	var err error
	header.Version = traces.Version
	c.basic, err = New(header, path)
	return c, err
}

func (c *Checker) addToCore(e *traces.Event) *Mismatch {
	if why := c.core.Add(e); why != "" {
		state := traces.Describe(traces.Event{
			Group: e.Group, Replica: e.Replica, Action: "state", Stutter: true, After: c.core.State(e),
		})
		c.report.Mismatch = &Mismatch{
			Path: c.path, Step: e.Step, Line: e.Line(), Event: traces.Describe(*e) + ": " + why,
			Last: []string{state},
		}
		return c.report.Mismatch
	}
	if c.basic != nil && (!e.Stutter || slices.Contains(basicStutters, e.Action)) {
		c.report.Mismatch = c.basic.Add(*e)
		if c.report.Mismatch != nil {
			return c.report.Mismatch
		}
	}
	c.report.Events++
	if !e.IsStateless() {
		c.report.Fields += traces.FieldsOfState
		c.report.Compared += traces.FieldsOfState - 1 // The specification has no reason for a stop.
	}
	if e.Stutter {
		c.report.Stutters++
	}
	if e.Action == traces.EventTakeCheckpoint {
		c.report.Checkpoints++
	}
	if e.Action == traces.EventInstall {
		c.report.Installs++
	}
	return nil
}

// basicStutters are the stuttering events (those that are no action of VSR.tla) that a trace of
// version 1 has too. The check against VSR.tla skips all other stuttering events.
var basicStutters = []string{"Admit", "Read", "Refuse"}
