package replica

import (
	"github.com/viewstamp/viewstamp/impl/wal"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// A state record of the core names the prepares that are being stored. If one of them never reached
// the disk, as it found no room or a death tore it, a boot would have a header whose body nobody
// has, and logs in doubt cannot drop that op (R12, R15). So the record goes ahead of what the log
// has not got yet, and ends below it: a replay takes those prepares as they come behind it (R2).
//
// Source: spec/Journal.tla RepeatState, a step earlier.

// statesAhead puts the state records of a batch first, in place, and fits each to what is written
// by now. The caller holds the lock.
func (l *logLane) statesAhead(batch []logJob) {
	states := 0
	for i := range batch {
		if batch[i].state == nil {
			continue
		}
		job := batch[i]
		copy(batch[states+1:], batch[states:i])
		batch[states] = job
		states++
	}
	if states == 0 {
		return
	}
	unwritten := map[wire.PrepareID]bool{} // The checksum of a prepare covers its group.
	for _, jobs := range [][]logJob{batch, l.held, l.jobs} {
		for i := range jobs {
			if r := &jobs[i].record; r.Kind == wal.KindPrepare && !r.Fill {
				unwritten[r.ID()] = true
			}
		}
	}
	for i := range batch[:states] {
		job := &batch[i]
		state, n := *job.state, len(job.state.Headers)
		for n > 0 && unwritten[state.Headers[n-1].ID()] {
			n--
		}
		if state.Base.Op+wire.Op(n) != job.record.Op {
			state.Headers = state.Headers[:n]
			job.record = stateRecord(job.record.Group, &state)
		}
	}
}
