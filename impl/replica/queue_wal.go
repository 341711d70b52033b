package replica

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wal"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/wake"
)

// A sync takes far longer than an append, so all groups must share each one. Hosts queue their
// records here. The queue appends all that wait as one WAL batch, syncs once, and then reports each
// record as stored. Under the policy replicated it reports a prepare right after the append, and
// syncs within Options.Bounds.
//
// When the WAL is full, the queue holds prepares back and retries them. State records overtake
// them, because the WAL needs those to free space.

// batchBytesMax bounds a WAL batch, and so the time of one sync. A larger record gets a batch of
// its own.
const batchBytesMax = 4 << 20

// retryTicks is how often work that found the WAL or the disk full is tried again.
const retryTicks = 16

// RestTicks is how long the WAL must be idle before the storage appends a sync marker
// ([wal.Log.Vouch]).
const RestTicks = 100

// walQueue is the I/O queue of the WAL. All groups share it, so hosts submit records without taking
// its lock.
type walQueue struct {
	wake chan struct{}
	// submitted is a lock-free stack of the jobs that the queue has not collected yet.
	submitted atomic.Pointer[submission]
	// full is set while jobs are held, and pressed while the WAL is short of space.
	full, pressed atomic.Bool
	// backlog is the sum of the jobs' queued bytes.
	backlog atomic.Int64

	mu sync.Mutex
	// jobs wait to be appended, in the order of their submission.
	jobs []logJob
	// held are jobs that found no space. Their prepares are older than all prepares in jobs.
	held []logJob
	// reads wait to be served. They alternate with appends, and readLast is set if reads went last.
	reads    []*readJob
	readLast bool
	// retry is set when the held jobs should be tried again.
	retry bool
	// awaitingSync are jobs that are appended, and complete with the next sync.
	awaitingSync []logJob
	// syncDue requests a sync although no job waits for it, for example because the unsynced writes
	// exceed their limit.
	syncDue bool
	// unsyncedBytes were appended since the last sync. ticks is the age of the oldest of them, or
	// without any the time since that sync.
	unsyncedBytes, ticks int
	// needsMarker is set if a prepare was appended since the last sync marker.
	needsMarker bool
	// needSpace is set when a write of the state queue found the disk full. mayRelease is set when a
	// checkpoint or state record may have made old WAL files unnecessary.
	needSpace, mayRelease bool
	// releasePause is the number of ticks for which mayRelease waits; see [Storage.releasePause].
	releasePause int
	// releaseCut is set if a release stopped at its limit. It continues after the next append.
	releaseCut bool
	// broken is a fatal error that a host has reported. The next Work returns it.
	broken error

	batches, syncs, released, moved int
}

// logJob is a record to append. If then is set, it has no record: it is a checkpoint that waits for
// the sync of all earlier records.
type logJob struct {
	record  wal.Record
	durable bool // The job completes only after a sync.
	done    Completion
	then    *checkpointJob
	early   bool  // It is [vsr.StorePrepare].Early, and far above the executed ops.
	queued  int64 // The size of a prepare, until the queue first takes it.
	// state is the source of a state record; see [walQueue.statesAhead].
	state *vsr.StateRecord
}

// submission holds the jobs of one call of submit, and links to the previous call's.
type submission struct {
	jobs   []logJob
	before *submission
}

// submit queues jobs. It wakes no goroutine; see [Storage.Wake].
func (l *walQueue) submit(jobs ...logJob) {
	next := &submission{jobs: jobs}
	for {
		next.before = l.submitted.Load()
		if l.submitted.CompareAndSwap(next.before, next) {
			return
		}
	}
}

// collect moves the submitted jobs to l.jobs, oldest first. The caller holds the lock.
func (l *walQueue) collect() {
	newest, count := l.submitted.Swap(nil), 0
	if newest != nil && newest.before == nil && len(l.jobs) == 0 {
		l.jobs = newest.jobs
		return
	}
	for a := newest; a != nil; a = a.before {
		count += len(a.jobs)
	}
	end := len(l.jobs) + count
	l.jobs = slices.Grow(l.jobs, count)[:end]
	for a := newest; a != nil; a = a.before {
		end -= copy(l.jobs[end-len(a.jobs):], a.jobs)
	}
}

func (l *walQueue) ready() bool {
	if l.submitted.Load() != nil {
		return true
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	appends := len(l.jobs) > 0 || l.retry && len(l.held) > 0
	syncs := len(l.awaitingSync) > 0 || l.syncDue || l.markerDue()
	freesSpace := l.needSpace || l.releaseDue() || l.releaseCut
	return appends || syncs || freesSpace || len(l.reads) > 0 || l.broken != nil
}

// releaseDue reports whether to look for files to release. The caller holds the lock.
func (l *walQueue) releaseDue() bool {
	return l.mayRelease && (l.releasePause == 0 || len(l.held) > 0)
}

// markerDue reports whether the WAL has been idle long enough for a sync marker. The caller holds
// the lock.
func (l *walQueue) markerDue() bool { return l.needsMarker && l.ticks >= RestTicks }

func (l *walQueue) tick(bounds wal.Bounds) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ticks++
	if l.unsyncedBytes > 0 && l.ticks >= bounds.UnflushedTicks {
		l.syncDue = true
	}
	if len(l.held) > 0 && l.ticks%retryTicks == 0 {
		l.retry = true
	}
	l.releasePause = max(l.releasePause-1, 0)
	if l.syncDue || l.retry || l.markerDue() || l.releaseDue() {
		wake.Up(l.wake)
	}
}

// storePrepares queues prepares. If durable is set, they complete only after a sync. executed is
// the group's last executed op.
func (s *Storage) storePrepares(
	g *group, durable bool, executed wire.Op, prepares []vsr.StorePrepare,
) {
	jobs := make([]logJob, len(prepares))
	for i, p := range prepares {
		jobs[i] = logJob{
			record: prepareRecord(p), durable: durable, queued: int64(p.Prepare.Header.Size),
			early: p.Early && s.isFar(p.Prepare, executed),
			done: Completion{
				Group: g.config.Group, input: vsr.PrepareStored{ID: p.Prepare.Header.ID()},
			},
		}
		s.walQueue.backlog.Add(jobs[i].queued)
	}
	s.walQueue.submit(jobs...)
}

// isFar reports whether the ops from the executed one up to a prepare would take more than half a
// WAL file, at that prepare's size. A nearer fill may have merely overtaken the one before.
func (s *Storage) isFar(p *wire.Prepare, executed wire.Op) bool {
	return 2*int64(p.Header.Op-executed)*int64(p.Header.Size) > s.options.Log.FileBytes
}

// storeState queues a state record, which is always synced (R2). It shortens the record to fit into
// a WAL file, however far the log is above its checkpoint. It shortens the record further in a WAL
// that is short of space, because the headers of many lagging groups could fill that WAL (R17).
func (s *Storage) storeState(g *group, state *vsr.StateRecord) {
	headers := s.stateOps()
	if s.walQueue.pressed.Load() {
		headers = s.stateOpsMin()
	}
	state = state.Within(headers)
	kept := *state // A copy, because the core reuses the slices.
	kept.Headers, kept.Doubtful = slices.Clone(state.Headers), slices.Clone(state.Doubtful)
	s.walQueue.submit(logJob{
		record: stateRecord(g.config.Group, state), durable: true, state: &kept,
		done: Completion{Group: g.config.Group, input: vsr.StateStored{LogView: state.LogView}},
	})
}

// workLog does the most urgent piece of the WAL's work. In order of priority, that is a sync, a
// release of files, freeing a spare file, a sync marker, and then reads or an append.
func (s *Storage) workLog() ([]Completion, error) {
	s.logMu.Lock()
	defer s.logMu.Unlock()
	l := &s.walQueue
	l.mu.Lock()
	mustSync, release, needSpace := len(l.awaitingSync) > 0 || l.syncDue, l.releaseDue(), l.needSpace
	switch {
	case mustSync:
	case release:
		l.mayRelease = false
	default:
		l.needSpace = false
	}
	broken, markerDue := l.broken, l.markerDue()
	l.mu.Unlock()
	switch {
	case broken != nil:
		return nil, broken
	case mustSync:
		return s.syncLog()
	case release:
		return nil, s.releaseLog()
	case needSpace:
		return nil, s.freeSpare()
	case markerDue:
		return nil, s.writeSyncMarker()
	case l.takeReadTurn():
		return s.readLog(), nil
	}
	return s.appendLog()
}

// takeReadTurn reports whether reads go next. Neither reads nor appends can starve the other.
func (l *walQueue) takeReadTurn() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	appendsWait := l.submitted.Load() != nil || len(l.jobs) > 0 || l.retry || l.releaseCut
	l.readLast = len(l.reads) > 0 && !(l.readLast && appendsWait)
	return l.readLast
}

// writeSyncMarker appends a sync marker to an idle WAL, and requests its sync.
func (s *Storage) writeSyncMarker() error {
	l := &s.walQueue
	l.mu.Lock()
	l.needsMarker, l.syncDue = false, true
	l.mu.Unlock()
	if err := s.log.Vouch(); err != nil {
		return err
	}
	return s.witness.Update(true)
}

func (s *Storage) syncLog() ([]Completion, error) {
	l := &s.walQueue
	if err := s.timeSync(s.log); err != nil {
		return nil, err
	}
	l.mu.Lock()
	synced := l.awaitingSync
	l.awaitingSync, l.syncDue, l.unsyncedBytes, l.ticks = nil, false, 0, 0
	l.syncs++
	for i := range synced {
		l.mayRelease = l.mayRelease || synced[i].record.Kind == wal.KindState
	}
	l.mu.Unlock()
	checkpoints := slices.ContainsFunc(synced, func(job logJob) bool { return job.then != nil })
	if err := s.witness.Update(checkpoints); err != nil {
		return nil, err
	}
	return s.finished(synced), nil
}

// finished returns the completions of finished jobs. It passes a checkpoint on to the state queue.
func (s *Storage) finished(jobs []logJob) []Completion {
	done := make([]Completion, 0, len(jobs))
	for i := range jobs {
		if job := jobs[i].then; job != nil {
			s.stateQueue.snapshot(job)
			continue
		}
		done = append(done, jobs[i].done)
	}
	return done
}

// take removes the next batch from the queue. Held jobs come first, if their retry is due.
func (l *walQueue) take() []logJob {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.collect()
	if l.retry {
		l.jobs = append(l.held, l.jobs...)
		l.held, l.retry = nil, false // l.full stays set until they are appended.
	}
	n, bytes := 0, 0
	for n < len(l.jobs) {
		bytes += l.jobs[n].record.Bytes()
		if n > 0 && bytes > batchBytesMax {
			break
		}
		l.backlog.Add(-l.jobs[n].queued)
		l.jobs[n].queued = 0
		n++
	}
	batch := l.jobs[:n:n]
	l.jobs = l.jobs[n:]
	if len(l.jobs) == 0 {
		l.jobs = nil
	}
	l.statesAhead(batch)
	return batch
}

// appendLog appends the waiting jobs as one batch. It returns the completions of those that need no
// sync. The others complete with the sync that follows.
func (s *Storage) appendLog() ([]Completion, error) {
	l := &s.walQueue
	batch := l.take()
	files := s.log.Files()
	appended, held, err := s.append(batch)
	if err != nil {
		return nil, err
	}
	// The witness records only synced batches. It must show that a new file exists before any batch
	// in that file is acknowledged (R15).
	beganFile := s.log.Files() > files
	var done []logJob
	bytes := 0
	for i := range appended {
		appended[i].durable = appended[i].durable || beganFile
	}
	for _, job := range appended {
		bytes += job.record.Bytes()
		if !job.durable || s.options.Defects.Has(DefectReportBeforeFlush) {
			done = append(done, job)
		}
	}
	l.mu.Lock()
	l.batches++
	l.awaitingSync = slices.Grow(l.awaitingSync, len(appended)-len(done))
	for _, job := range appended {
		l.needsMarker = l.needsMarker || job.record.Kind == wal.KindPrepare
		if job.durable && !s.options.Defects.Has(DefectReportBeforeFlush) {
			l.awaitingSync = append(l.awaitingSync, job)
		}
	}
	if l.unsyncedBytes == 0 {
		l.ticks = 0
	}
	l.unsyncedBytes += bytes
	l.syncDue = l.syncDue || l.unsyncedBytes > s.options.Bounds.UnflushedBytes
	for _, job := range held {
		if job.record.Fill { // A held fill would block view changes.
			job.done.input = vsr.FillRefused{ID: job.record.ID()}
			done = append(done, job)
		} else {
			l.held = append(l.held, job)
		}
	}
	l.full.Store(len(l.held) > 0)
	l.pressed.Store(s.log.Pressed())
	// Large ops fill many files before their number makes a checkpoint due, and held jobs cause no
	// sync. So each new file and each refusal starts a release, which asks the groups for
	// checkpoints.
	l.mayRelease = l.mayRelease || beganFile || len(held) > 0 || l.releaseCut
	l.releaseCut = false
	l.mu.Unlock()
	return s.finished(done), nil
}

// append writes jobs as one batch. If that does not fit, it writes them one by one, so that state
// records can use the WAL's reserve. It returns the jobs that still found no space as held.
func (s *Storage) append(batch []logJob) (appended, held []logJob, err error) {
	batch, held = s.walQueue.splitBlocked(batch)
	var refused []logJob
	defer func() { held = append(held, refused...) }()
	batch = slices.DeleteFunc(batch, func(job logJob) bool { return s.refusesEarly(job, &refused) })
	records := make([]wal.Record, 0, len(batch))
	durable := false
	for _, job := range batch {
		if job.then == nil {
			records = append(records, job.record)
			durable = durable || job.durable
		}
	}
	if len(records) == 0 {
		return batch, held, nil
	}
	err = s.write(durable, records...)
	switch {
	case err == nil:
		return batch, held, nil
	case !errors.Is(err, wal.ErrFull) && !errors.Is(err, wal.ErrTooLarge):
		return nil, nil, err
	case len(records) == 1 && errors.Is(err, wal.ErrTooLarge):
		return nil, nil, err
	}
	for _, job := range batch {
		if mustWait(held, &job) {
			held = append(held, job)
			continue
		}
		if s.refusesEarly(job, &refused) {
			continue
		}
		if job.then == nil {
			err = s.write(job.durable, job.record)
		}
		switch {
		case job.then != nil || err == nil:
			appended = append(appended, job)
		case errors.Is(err, wal.ErrFull):
			held = append(held, job)
		default:
			return nil, nil, fmt.Errorf("store a %s record of group %d: %w", job.record.Kind,
				job.record.Group, err)
		}
	}
	return appended, held, nil
}

// refusesEarly adds a job to refused if it is an early fill that could fill more than a quarter of
// the WAL. Repair closes a hole from the top down. Its bodies would otherwise fill a small WAL, and
// leave no space for the op that must be executed first (R17).
func (s *Storage) refusesEarly(job logJob, refused *[]logJob) bool {
	if !job.early || !s.log.Pressed() && 4*(s.log.Files()+1) <= s.options.Log.FilesMax {
		return false
	}
	*refused = append(*refused, job)
	return true
}

// write appends records. Records that will be synced next bypass the page cache. A state record
// that the oldest file waits for may use all of the WAL's reserve.
func (s *Storage) write(durable bool, records ...wal.Record) error {
	appendTo := s.log.Append
	if durable {
		appendTo = s.log.AppendToFlush
	}
	_, err := appendTo(records...)
	r := &records[0]
	loneState := len(records) == 1 && r.Kind == wal.KindState
	if errors.Is(err, wal.ErrFull) && loneState && s.awaited[r.Group] {
		_, err = s.log.AppendAwaited(*r)
	}
	return err
}

// splitBlocked separates the jobs of a batch that must not overtake held jobs.
func (l *walQueue) splitBlocked(batch []logJob) (free, waiting []logJob) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.held) == 0 {
		return batch, nil
	}
	for _, job := range batch {
		if mustWait(l.held, &job) || mustWait(waiting, &job) {
			waiting = append(waiting, job)
		} else {
			free = append(free, job)
		}
	}
	return free, waiting
}

// mustWait reports whether a job must wait behind held jobs. A prepare always must. A state record
// waits only behind another of its group. It may overtake prepares, because it ends below them.
func mustWait(held []logJob, job *logJob) bool {
	if len(held) == 0 || job.then != nil {
		return false
	}
	if job.record.Kind == wal.KindPrepare {
		return true
	}
	return slices.ContainsFunc(held, func(h logJob) bool {
		return h.record.Kind == wal.KindState && h.record.Group == job.record.Group
	})
}

// Counts returns the number of WAL batches and of WAL syncs since the boot.
func (s *Storage) Counts() (batches, syncs int) {
	s.walQueue.mu.Lock()
	defer s.walQueue.mu.Unlock()
	return s.walQueue.batches, s.walQueue.syncs
}

// freeSpare deletes a spare WAL file, and lets the state queue retry the write that needed space.
func (s *Storage) freeSpare() error {
	if _, err := s.log.MakeRoom(); err != nil {
		return err
	}
	s.stateQueue.tryAgain()
	return nil
}
