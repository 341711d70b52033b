package nodes

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/judge/corecheck"
	"github.com/viewstamp/viewstamp/internal/runtime/record"
	"github.com/viewstamp/viewstamp/traces"
)

// Judge validates the events of a run, one at a time. It returns a line that describes the
// violation, or "" if the specification allows the event.
type Judge func(e traces.Event) string

// modelledFaults lists the faults that VSR.tla can express. That module has no checkpoints and no
// untrusted logs (R15). Only a run that is limited to these faults is validated against it.
var modelledFaults = []string{
	"lose", "duplicate", "delay", "corrupt", "partition", "clog", "filter", "skew", "kill",
	"kill_all", "slow_disk", "full_disk", "pause", "leave_view", "overload",
}

// modelledClientsMax limits the clients of such a run, and so the cost of its validation.
const modelledClientsMax = 24

// modelledReplicasMax is the largest group that the model has.
const modelledReplicasMax = 5

// TraceHeader returns the header for the trace of a run. spec is the hash of the specification that
// the trace will be validated against. It fails if an option is out of range.
func TraceHeader(options Options, spec string) (traces.Header, error) {
	options, err := options.withDefaults()
	if err != nil {
		return traces.Header{}, err
	}
	chances := newRandomSources(options.Seed)
	return header(options, planFor(options, &chances), spec), nil
}

func header(o Options, p plan, spec string) traces.Header {
	h := record.Header(o.Seed, p.shape.replicas, spec)
	h.Groups, h.Checkpoints, h.EarlyPrepare = nil, !p.modelled, true
	h.Version = traces.VersionReports
	h.LossyDisks = slices.ContainsFunc(p.rates.On(), func(name string) bool {
		return !slices.Contains(modelledFaults, name)
	})
	for i, policy := range p.shape.policies {
		g := traces.Group{ID: strconv.Itoa(i), Plane: "partition", Durability: "persisted"}
		if policy == vsr.PolicyReplicated {
			g.Durability = "replicated"
		}
		if p.shape.workloads[i] == (metadataWorkload{}) {
			g.Plane = "metadata"
		}
		h.Groups = append(h.Groups, g)
	}
	return h
}

// observer returns the callback for a replica's events, or nil if the run has no use for them. The
// specification sees each event first, so the other checks follow only a loss that it has accepted.
func (s *simulation) observer(p *process, group wire.GroupID) func(vsr.Event) {
	if s.options.Calm && !s.isRecorded() {
		return nil
	}
	var e vsr.Event // The points take its address, which would cost an allocation for each event.
	return func(next vsr.Event) {
		e = next
		p.recordNewCorruption()
		s.record(group, p.ID, withoutPast(e, s.check.groups[group].skipped))
		if e.Action == vsr.EventAskForViews || e.Action == vsr.EventReportView {
			return // The replica has taken no step, and may not have booted.
		}
		p.endHold()
		if e.Action == vsr.ActionBecomePrimary {
			s.check.followLoss(group, e.View, e.Op)
		}
		if e.Action == vsr.ActionStartViewChange {
			s.check.checkPreVoted(p, group, e.View)
		}
		if e.Action == "ReceiveRead" {
			s.check.groups[group].readAt = s.schedule.Now
		}
		s.check.checkCorruptionIsReal(p, group, &e)
		p.noteStored(group, &e)
		p.reachState(group, &e)
	}
}

// record gives an event of a replica to the trace and the judge.
func (s *simulation) record(group wire.GroupID, process int, e vsr.Event) {
	if s.options.Trace != nil {
		s.options.Trace.RecordOf(groupName(group), process, e)
	}
	if s.options.Judge != nil && e.Action != vsr.EventRefuse {
		if s.judge != nil {
			s.event.Choices = nil // The caller's judge may have kept them.
		}
		s.translator.Event(&s.event, process, &e)
		s.event.Group = groupName(group)
		s.checkSetting(group, &s.event)
		s.validate(s.event)
	}
}

// The feature levels that change a rule of Core. They repeat the runtime's constants on purpose, so
// that a wrong constant there fails a run.
const (
	abstentionLevel = 2
	sealLevel       = 5
)

// checkSetting requires that a replica follows the rules of its node's feature level and of its
// group's policy (R16, R38). The events of an old cluster's past have no node.
func (s *simulation) checkSetting(group wire.GroupID, e *traces.Event) {
	if s.core == nil || e.Replica >= len(s.computers) {
		return
	}
	setting := corecheck.Setting{
		AllSeal: s.plan.upgrade == upgradeDone, Replicated: s.replicated(group),
	}
	if e.Action == traces.ActionSendDoViewChange || e.Action == traces.ActionMergeVotes {
		p := s.computers[e.Replica]
		setting.Seals, setting.Abstention = p.actsAt(sealLevel), p.actsAt(abstentionLevel)
	}
	if why := s.core.CheckSetting(e, setting); why != "" {
		s.fail(FailConform, "%s: %s", traces.Describe(*e), why)
	}
}

// actsAt reports whether a process must follow the rules of a feature level: its disk had that
// level when it booted, or it has taken the level since.
func (p *process) actsAt(level uint8) bool {
	return p.incarnation.pinned >= level || p.runtime().Holds(level)
}

// endTrace ends the trace and its validation, before a fault that is beyond the model of Core.
func (s *simulation) endTrace() { s.options.Trace, s.options.Judge, s.core = nil, nil, nil }

// isRecorded reports whether the run is traced or validated.
func (s *simulation) isRecorded() bool { return s.options.Trace != nil || s.options.Judge != nil }

// groupName names a group in a trace.
func groupName(group wire.GroupID) string { return strconv.FormatUint(uint64(group), 10) }

// validate gives the judge an event, and fails the run if the specification does not allow it.
func (s *simulation) validate(event traces.Event) {
	s.events++
	event.Step = s.events
	s.result.Actions[event.Action]++
	var wrong string
	if s.core != nil {
		if why := s.core.Add(&event); why != "" {
			s.core = nil
			wrong = fmt.Sprintf("line %d: no step of the model explains event %d: %s: %s", event.Line(),
				event.Step, traces.Describe(event), why)
		}
	}
	if s.judge != nil { // The caller's judge has the last word.
		wrong = s.judge(event)
	}
	if wrong != "" {
		s.fail(FailConform, "%s", wrong)
	}
}
