package broker

import (
	"encoding/binary"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/util/u128"
)

// The metadata's primary decides from the nodes' reports (members.go) which members of consumer
// groups have died. It ends such a member's session with a Logout op, which reassigns the member's
// partitions. It does so when no node has heard from the member for Config.MemberAbsence, or
// closedAbsence after the member has closed its connection. Apache Iggy's clients never resume a
// session, and get a shorter limit (unnumberedAbsence). Time without a working primary does not
// count, because a member cannot log in during that time.
//
// From feature level 7 on, the primary also records in the log how long each member has been
// absent. The metadata then gives that member no further partition, and the next primary continues
// from the recorded time. For example, a member's machine freezes at 0 s, and the limit is 30 s. A
// new primary at 20 s reads about 18 s from the log, and removes the member 12 s later. Below level
// 7, the new primary would wait for the full 30 s again.

const (
	// closedAbsence is how long a member has to log in again after its connection has closed. The
	// member notices the loss at its next ping, within a second, and may then try a dead node first.
	closedAbsence = 5 * time.Second
	// absentChecks is the number of checks without a report after which the log records a member as
	// absent. A single lost or late report therefore does not add an op to the log.
	absentChecks = 3
)

// memberTracker is the metadata primary's record of which members are connected. It belongs to the
// metadata's event loop.
type memberTracker struct {
	// machine is the metadata, which lists the members.
	machine *metadata.Machine
	// tick is the length of a tick.
	tick time.Duration
	// absenceTicks is how long a member may go unreported.
	absenceTicks uint64
	// iggyAbsenceTicks replaces absenceTicks for Apache Iggy's clients.
	iggyAbsenceTicks uint64
	// checkTicks is the time between two checks, and between two reports of a node.
	checkTicks uint64
	// silences has an entry for each member that a check or a report has found. It is cleared when
	// this replica is not the primary.
	silences map[wire.ClientID]silence
	// drained has the encoded handovers whose old owner has finished, as nodes have reported them. The
	// next tick proposes to end them, and clears the field. In a handover, a partition's new owner
	// waits for the old one (handover.go).
	drained []byte
	// handoverStarts has the tick at which this primary first saw each pending handover, or last
	// heard of its progress.
	handoverStarts map[metadata.Handover]uint64
}

// silence measures how long no node has heard from a member. A report of the member resets it.
type silence struct {
	// ticks is the length of the silence. Each periodic check adds checkTicks.
	ticks uint64
	// closedTicks is how long nodes have kept reporting that the member's connection is closed.
	closedTicks uint64
	// closedAt is the tick of the last such report, or 0.
	closedAt uint64
}

func newMemberTracker(machine *metadata.Machine, absence, tick time.Duration) *memberTracker {
	absenceTicks := max(uint64(absence/tick), reportsPerAbsence)
	brief := min(absenceTicks, max(uint64(unnumberedAbsence/tick), reportsPerAbsence))
	return &memberTracker{
		machine: machine, tick: tick, absenceTicks: absenceTicks, iggyAbsenceTicks: brief,
		checkTicks: brief / reportsPerAbsence, silences: map[wire.ClientID]silence{},
	}
}

// hear records a node's report, and ignores any other query. A report lists members that are
// connected, members whose connection has closed, or handovers that are drained or have made
// progress. Reports arrive as linearizable reads, so hear runs only after a quorum has confirmed
// that this replica is still the primary.
func (a *memberTracker) hear(code protocol.Code, body []byte, now uint64) {
	switch code { //nolint:exhaustive // The others are no reports.
	case codeMembers:
		for ; len(body) >= clientBytes; body = body[clientBytes:] {
			a.silences[u128.Get[wire.ClientID](body)] = silence{}
		}
	case codeClosed:
		for ; len(body) >= clientBytes; body = body[clientBytes:] {
			a.hearClosed(u128.Get[wire.ClientID](body), now)
		}
	case codeDrained:
		a.drained = append(a.drained, body...)
	case codeProgress:
		a.extendHandovers(body, now)
	}
}

// hearClosed records a report that a member's connection has closed. The next check then treats the
// member as absent. The time since the previous such report is added to closedTicks, but at most
// two check periods of it. A longer gap means that a node has stalled, and the member's new login
// may have been delayed by the same stall.
func (a *memberTracker) hearClosed(client wire.ClientID, now uint64) {
	s, known := a.silences[client]
	if !known { // The next check creates the entry, from the absence in the log.
		return
	}
	if s.closedAt != 0 {
		s.closedTicks += min(now-s.closedAt, 2*a.checkTicks)
	}
	s.closedAt = now
	a.silences[client] = s
}

// check adds one check period to the silence of each member. It returns the members that must be
// logged out, and the absences that the log must record. Later checks return them again until the
// log has them, because a busy replica refuses requests. unnumbered reports whether a client is
// Apache Iggy's, whose logins have no request number.
func (a *memberTracker) check(unnumbered func(wire.ClientID) bool) (
	gone []wire.ClientID, news []metadata.Absence,
) {
	members := a.machine.MayBeMembers()
	maps.DeleteFunc(a.silences, func(client wire.ClientID, _ silence) bool {
		_, still := members[client]
		return !still
	})
	absences := a.machine.Absences()
	for _, client := range slices.SortedFunc(maps.Keys(members), wire.ClientID.Compare) {
		recorded, mayRecord := absences[client]
		s, known := a.silences[client]
		if known {
			s.ticks += a.checkTicks
		} else {
			s.ticks = uint64(time.Duration(recorded) * time.Millisecond / a.tick)
		}
		a.silences[client] = s
		switch absence := a.absenceOf(s); {
		case s.ticks > a.absenceTicks, s.ticks > a.iggyAbsenceTicks && unnumbered(client),
			s.closedTicks >= uint64(closedAbsence/a.tick):
			gone = append(gone, client)
		// mayRecord is false below feature level 7, where the log cannot record absences.
		case mayRecord && known && isNews(absence, recorded):
			news = append(news, metadata.Absence{Client: client, Milliseconds: absence})
		}
	}
	return gone, news
}

// absenceOf returns the milliseconds of absence for the log, or 0 if the member counts as present.
func (a *memberTracker) absenceOf(s silence) uint32 {
	if s.ticks < absentChecks*a.checkTicks && s.closedAt == 0 {
		return 0
	}
	return uint32(min(max((time.Duration(s.ticks)*a.tick).Milliseconds(), 1), math.MaxUint32))
}

// isNews reports whether an absence differs enough from the recorded one to be recorded in the log:
// it has begun, has ended, or has grown by a second. Both arguments are in milliseconds.
func isNews(absence, recorded uint32) bool {
	return (absence == 0) != (recorded == 0) || uint64(absence) >= uint64(recorded)+1000
}

// endAbsent runs on each tick. At the metadata's primary it proposes ops that record absences, that
// log out the members that are gone, and that end handovers.
func (g *Group) endAbsent() {
	a := g.members
	if a == nil || len(a.silences)+len(a.machine.MayBeMembers()) == 0 {
		return
	}
	now, table := g.Host().Standing(), g.Host().Sessions().Table()
	g.endHandovers(now.Leads)
	if !now.Leads {
		clear(a.silences)
		return
	}
	// The first check starts from the absences in the metadata, so it waits until all committed ops
	// are executed.
	isBooting := len(a.silences) == 0 && now.CommitMin < now.CommitMax
	if g.runtime.Ticks()%a.checkTicks != 0 || g.runtime.CutOff() || isBooting {
		return
	}
	gone, news := a.check(table.IsUnnumbered)
	for some := range slices.Chunk(news, membersPerReport) {
		body, _ := binary.Append(nil, binary.LittleEndian, some) // Their size is fixed.
		// A refusal needs no handling, because the next check returns these absences again.
		g.Host().Request(&wire.Request{Operation: metadata.OperationAbsences, Body: body})
	}
	for _, client := range gone {
		session, owner, found := table.SessionOf(client)
		if !found || g.broker.isConnected(client) {
			continue
		}
		g.Host().Request(&wire.Request{
			// The client table ignores a Logout's request number, so the number is a placeholder.
			Client: client, Session: session, Number: math.MaxUint64, UserID: uint32(owner),
			Operation: wire.OperationLogout,
		})
	}
}
