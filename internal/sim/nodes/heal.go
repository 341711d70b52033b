package nodes

import (
	"bytes"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/clienttable"
	"github.com/viewstamp/viewstamp/internal/storage/segment"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

const (
	// healTicksMax limits how long a recovery may make no progress (progress.go). It covers the
	// longest backoff of a repair, the probes of processes that all restart at once, and a few view
	// changes.
	healTicksMax = 2500
	// healedRequests is how many requests each client must begin and complete after the faults. The
	// first is always a write, and the second may be a read.
	healedRequests = 2
)

// heal ends all faults. Every link works, every disk has free space, and every process restarts
// within 20 ticks.
func (s *simulation) heal() {
	s.drawSilence()
	s.healed, s.respiteAt = true, 0
	s.beginPhase()
	s.network.Heal()
	s.plan.shape.shortenDelays()
	for _, p := range s.processes {
		p.PausedUntil, p.lowSpaceUntil, p.DeafUntil = 0, 0, 0
		p.freeDisk()
		if p.leaving { // Its shutdown ends. It may be the only node that can start a view.
			p.Crash(false)
		}
		p.RestartAfter(s.random.faults.Between(1, 20))
	}
}

// healAndWait heals all faults, and runs until every node has caught up or the run has failed.
func (s *simulation) healAndWait() {
	if s.result.Failure == nil {
		s.heal()
	}
	for s.result.Failure == nil && !s.hasConverged() {
		s.tick()
	}
}

// hasConverged reports whether all clients are answered and all replicas have caught up. It fails
// the run if that takes too long (R10; property NoStall).
func (s *simulation) hasConverged() bool {
	overdue := s.overdue(healTicksMax)
	s.silent = s.silent && s.missingProgress() != ""
	if overdue == "" {
		if s.silent {
			return false
		}
		return !slices.ContainsFunc(s.clients, (*client).awaitsAnswers) && s.missingProgress() == ""
	}
	if owed := s.missingProgress(); owed != "" {
		s.stall("%s after the last fault: %s; %s", overdue, owed, s.describeReplicas())
	}
	return s.result.Failure == nil
}

// awaitsAnswers reports whether a client has yet to complete the requests that this phase requires.
func (c *client) awaitsAnswers() bool {
	return (c.busy || c.answered < healedRequests) && !c.s.gone(c.group)
}

// missingProgress describes the first thing that keeps the cluster from having converged, or
// returns "".
func (s *simulation) missingProgress() string {
	if s.isChangingMembers() {
		return "a change of members has not ended"
	}
	if levels := s.check.levels; levels.Proposed > levels.Enabled {
		return fmt.Sprintf("feature level %d is proposed but not enabled", levels.Proposed)
	}
	for _, c := range s.clients {
		if c.awaitsAnswers() && !s.silent {
			return fmt.Sprintf("client %d of group %d has %d of %d requests answered", c.index,
				c.group, c.answered, healedRequests)
		}
	}
	for _, p := range s.processes {
		if !p.Up {
			return fmt.Sprintf("process %d is down", p.ID)
		}
		if p.awaitsGroup() {
			return fmt.Sprintf("process %d: a group was created but is not hosted", p.ID)
		}
		if p.rejoining {
			return fmt.Sprintf("process %d: its new disk does not record the metadata as restored",
				p.ID)
		}
		for _, group := range p.groups() {
			if s.gone(group) {
				return fmt.Sprintf("process %d, group %d: the group was deleted but is still "+
					"hosted", p.ID, group)
			}
			if how := p.describeLag(group); how != "" {
				return fmt.Sprintf("process %d, group %d: %s", p.ID, group, how)
			}
		}
		if err := p.unrepaired(); err != nil {
			return fmt.Sprintf("process %d: corruption is not repaired: %v", p.ID, err)
		}
		if group, why := p.unready(); why != "" {
			return fmt.Sprintf("process %d, group %d: not ready: %s", p.ID, group, why)
		}
		if left := p.storage.Unclaimed(); len(left) > 0 {
			return fmt.Sprintf("process %d, group %d: the group was deleted but its data is "+
				"still kept", p.ID, left[0])
		}
	}
	if s.silent {
		return s.unfinishedWork()
	}
	return ""
}

// unrepaired scans the segments of a process whose files were corrupted, and returns the first
// error. It does not tell the hosts, because their own scrub must find the damage.
func (p *process) unrepaired() error {
	for _, h := range p.hosts {
		m, ok := h.Sessions().Machine().(*partitionMachine)
		if ok && p.damage.segments && m.Segments() != nil {
			if err := m.Segments().Scan(func(segment.Batch) bool { return true }); err != nil {
				return err
			}
		}
	}
	return nil
}

// agrees reports whether all processes are in one view of a group, and have executed its whole log.
func (s *simulation) agrees(group wire.GroupID) bool {
	return !slices.ContainsFunc(s.processes, func(p *process) bool {
		return !p.has(group) || p.describeLag(group) != ""
	})
}

// describeLag says how a replica differs from the first process's, or what it has not executed. It
// returns "" if the replica has caught up.
func (p *process) describeLag(group wire.GroupID) string {
	if !p.s.processes[0].has(group) {
		return "not hosted by the first process"
	}
	first, state := p.s.processes[0].state(group), p.state(group)
	switch {
	case state.Status != vsr.StatusNormal || state.View != first.View:
		return "not in the same view as process 0"
	case state.CommitMin != state.Head || state.Head != first.Head:
		return "some ops are not executed"
	}
	if m, ok := p.sessions(group).Machine().(*partitionMachine); ok &&
		m.Generation() < p.s.check.groups[group].purges {
		return "a purge recorded in the metadata is not applied"
	}
	return ""
}

// describeReplicas returns the state of the replicas in one line, for a failure's text. If there
// are several groups, it omits those that agree.
func (s *simulation) describeReplicas() string {
	var b strings.Builder
	if s.isChangingMembers() {
		fmt.Fprintf(&b, "members %s; ", s.operator.Members().Encode())
	}
	for _, p := range s.processes {
		if !p.Up {
			fmt.Fprintf(&b, "p%d down; ", p.ID)
			continue
		}
		if p.storage.Full() {
			fmt.Fprintf(&b, "p%d its log is full; ", p.ID)
		}
		for _, group := range p.groups() {
			if s.agrees(group) && len(p.hosts) > 1 {
				continue
			}
			state := p.state(group)
			fmt.Fprintf(&b, "p%d g%d %s view=%d log_view=%d head=%d commit=%d/%d stop=%s "+
				"untrusted=%t; ", p.ID, group, state.Status, state.View, state.LogView, state.Head,
				state.CommitMin, state.CommitMax, state.Stop, state.Untrusted)
		}
	}
	return b.String()
}

// finish completes the result, and runs the final checks: states, histories and final damage.
func (s *simulation) finish() error {
	r := s.result
	r.Ticks, r.Digest, r.Weather = s.schedule.Now, s.digest.Sum64(), s.linkDigest.Sum64()
	for _, p := range s.processes {
		p.collect()
	}
	for kind, count := range s.check.answers {
		if count > 0 {
			r.Answers[clienttable.AnswerKind(kind).String()] = count
		}
	}
	for command, count := range s.delivered {
		if count > 0 {
			r.Delivered[wire.Command(command).String()] = count
		}
	}
	for stop, count := range s.stops {
		if count > 0 {
			r.Stops[vsr.StopReason(stop).String()] = count
		}
	}
	for _, w := range s.check.groups {
		r.Committed += len(w.log)
		for _, requests := range w.requestsByOp {
			r.Requests += len(requests)
		}
	}
	stranded := s.acceptStranding()
	if r.Failure == nil && !stranded {
		s.compareStates()
		s.readAll(s.processes[0], (processesMax+1)*readerIDsPerProcess, lin.LevelLinearizable)
	}
	s.shared.leaveOpen()
	for _, c := range s.clients {
		if c.busy && !c.registering && !c.reading {
			c.operation.Open = true
			s.history.add(c.model, c.operation)
		}
	}
	if err := s.checkHistories(); err != nil {
		return err
	}
	s.checkVacuity()
	if r.Failure == nil && !stranded && !s.options.Calm {
		if s.snapshotsAt > 0 && s.atHighestLevel() {
			s.goOnAfterRun(s.restoreVolumes)
		} else if s.operator == nil {
			s.finalDamage()
		}
		if r.Failure != nil {
			r.Failure.AfterRun = true
		}
	}
	r.Passed = r.Failure == nil
	return nil
}

// checkHistories requires that the clients' histories are linearizable, unless the run has failed.
func (s *simulation) checkHistories() error {
	if s.result.Failure != nil {
		return nil
	}
	found, err := s.history.check()
	s.result.Undecided, s.result.Judged = found.Undecided, found.Counts
	if found.Violation != "" {
		s.fail(FailHistory, "%s", found.Violation)
	}
	return err
}

// compareStates requires that all replicas end in the same state, which includes every acknowledged
// op.
func (s *simulation) compareStates() {
	for _, group := range s.processes[0].groups() {
		want := s.processes[0].sessions(group).Checksum()
		for _, p := range s.processes {
			if p.sessions(group).Checksum() != want {
				s.fail(FailState, "process %d, group %d: its final state differs from that of "+
					"process 0", p.ID, group)
			}
			s.compareSegments(p, group)
			if told := s.check.groups[group].acknowledged; p.state(group).CommitMin < told {
				s.fail(FailDurability, "process %d, group %d: ends at op %d, but op %d was acknowledged",
					p.ID, group, p.state(group).CommitMin, told)
			}
		}
	}
}

// compareSegments requires that a partition's files have the same bytes as at the first process. It
// compares only the common prefix, because the two may have written different amounts.
func (s *simulation) compareSegments(p *process, group wire.GroupID) {
	for _, name := range segmentFiles(p.Disk, group) {
		a, b := p.segmentInUse(group, name), s.processes[0].segmentInUse(group, name)
		if both := min(len(a), len(b)); !bytes.Equal(a[:both], b[:both]) {
			s.fail(FailState, "process %d: %s differs from the copy at process 0", p.ID, name)
		}
	}
}

// segmentInUse returns the part of a segment file that is in use. A crash may have torn the rest.
func (p *process) segmentInUse(group wire.GroupID, name string) []byte {
	m, ok := p.sessions(group).Machine().(*partitionMachine)
	if !ok || m.Segments() == nil {
		return nil
	}
	mark, content := m.Segments().Mark(), p.Disk.Contents(name, false)
	switch start, _ := strconv.ParseUint(strings.TrimSuffix(path.Base(name), ".log"), 10, 64); {
	case start < mark.Start || start > mark.Last:
		return nil
	case start == mark.Last:
		return content[:min(int64(len(content)), mark.Bytes)]
	}
	return content
}

// readAll polls each untrimmed partition of a process from its first message to its last, and adds
// the results to the history.
func (s *simulation) readAll(p *process, reader int, level lin.Level) {
	const page = 500 // So many messages fit into one reply.
	for _, group := range p.groups() {
		if s.workloadOf(group) == (partitionLog{}) {
			for from, got := uint64(0), page; got == page; from += page {
				got = s.poll(p, group, from, page, reader, level)
			}
		}
	}
}

// checkVacuity fails a run that has tested nothing. A run whose user has chosen the faults is
// undecided if none has struck, because some wait for a moment that a correct run may lack.
func (s *simulation) checkVacuity() {
	spared := !s.options.Scripted && len(s.result.Injected) == 0
	switch {
	case s.result.Committed == 0:
		s.fail(FailVacuous, "nothing was committed")
	case spared && len(s.options.Only) > 0:
		s.result.Undecided = "none of the chosen faults has struck; try more ticks or further faults"
	case spared && !s.options.Calm:
		s.fail(FailVacuous, "no fault was injected")
	case s.result.Comparisons == 0 && len(s.processes) > 1:
		s.fail(FailVacuous, "no op was executed by two replicas")
	}
}
