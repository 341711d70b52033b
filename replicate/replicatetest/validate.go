package replicatetest

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/runtime/record"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/traces"
	"github.com/viewstamp/viewstamp/traces/conform"
)

// The simulator's other checks compare what the application sees, so a defect of the protocol shows
// only if it changes a result. Each step of each node is therefore also validated against
// spec/Core.tla.

// validator checks the events of one run.
type validator struct {
	sim *simulation
	// checker is nil if the run is not validated.
	checker *conform.Checker
	// events counts the events so far.
	events int
}

func (v *validator) start(nodes int) {
	if !v.sim.app.validates {
		return
	}
	header := record.Header(0, nodes, "")
	header.Version, header.Checkpoints, header.EarlyPrepare = traces.VersionReports, true, true
	checker, err := conform.New(header, "")
	if err != nil {
		v.sim.failDefect("the run cannot be validated: %v", err)
	}
	v.checker = checker
}

func (v *validator) validate(e traces.Event) {
	if v.checker == nil || v.sim.failed() {
		return
	}
	v.events++
	v.sim.counts.validated++
	e.Step = v.events
	if wrong := v.checker.Judge(e); wrong != "" {
		v.sim.failDefect("a node has left the specification: %s", wrong)
	}
}

// observing returns the configuration of a node's host with the validator as its observer.
func (v *validator) observing(node int, config replica.Config) replica.Config {
	if v.checker != nil {
		config.RecordChoices = true
		config.OnEvent = func(e vsr.Event) {
			if e.Action != vsr.EventRefuse {
				v.validate(record.Event(node, e))
			}
		}
	}
	return config
}

// recordFault tells the validator that a fault has struck the node's disk. A power loss needs no
// record, because the library syncs before it acknowledges.
func (n *node) recordFault(fault string) { n.sim.validator.validate(record.Fault(n.ID, fault)) }
