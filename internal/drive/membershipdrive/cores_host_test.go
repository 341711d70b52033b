package membershipdrive

import (
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// disk is what a replica has stored. Headers are chained, so base and head identify the log.
type disk struct {
	wiped, untrusted bool
	// recovering is set from an untrusted restart until the next change of view or log.
	recovering           bool
	view, logView        wire.View
	snapshot, base, head wire.PrepareID
	bodies               map[wire.PrepareID]bool
	doubtful             []wire.PrepareID
}

func (d disk) clone() disk {
	d.bodies = maps.Clone(d.bodies)
	return d
}

func (d *disk) storePrepare(s vsr.StorePrepare) {
	d.bodies[s.Prepare.Header.ID()] = true
	if !s.Fill && s.LogView == d.logView {
		d.head = s.Prepare.Header.ID()
	}
}

func (d *disk) storeState(s *vsr.StateRecord) {
	d.view, d.logView = max(d.view, s.LogView), s.LogView
	d.wiped, d.untrusted, d.recovering = s.Wiped, s.Untrusted, d.recovering && s.Untrusted
	d.base, d.head, d.doubtful = s.Base, s.Base, s.Doubtful
	if n := len(s.Headers); n > 0 {
		d.head = s.Headers[n-1].ID()
	}
}

func (d *disk) storeView(v wire.View) {
	if v > d.view {
		d.view, d.recovering = v, false
	}
}

func (d *disk) storeSnapshot(id wire.PrepareID) {
	if id.Op > d.snapshot.Op {
		d.snapshot = id
	}
}

// job is work that a core has asked for. Only writes have an effect.
type job struct {
	effect func(*disk)
	done   vsr.Input
}

// host runs one production core. Like the server's host, it sends no acknowledgement above a
// missing op, takes no checkpoint at a change, and closes the hole in a single voter's log at boot.
type host struct {
	id   wire.ReplicaID
	core *vsr.Replica // It is nil while the node is down.
	list *members.List
	// durable survives a crash, and issued also has the writes that are still in jobs.
	durable, issued disk
	jobs            []job
	// followed reports that the node has been in status normal.
	followed, isolated, erased bool
}

func (h *host) format(wiped bool) {
	h.durable = disk{wiped: wiped, untrusted: wiped, bodies: map[wire.PrepareID]bool{}}
	h.issued = h.durable.clone()
}

func (h *host) queue(done vsr.Input, effect func(*disk)) {
	if effect != nil {
		effect(&h.issued)
	}
	h.jobs = append(h.jobs, job{effect, done})
}

func (g *group) boot(h *host, formatted bool) {
	g.boots++
	d := &h.durable
	if h.list.Voters(d.view) == members.Only(h.id) { // No peer can help to close a hole.
		for d.base.Op > d.snapshot.Op && d.bodies[d.base] {
			d.base = wire.PrepareID{Op: d.base.Op - 1, Checksum: g.prepares[d.base].Header.Parent}
		}
	}
	recovered := vsr.Recovered{
		Formatted: formatted, View: d.view, LogView: d.logView, Base: d.snapshot, LogBase: d.base,
		Headers: g.headers(d.head)[d.base.Op:], Untrusted: d.untrusted, Wiped: d.wiped,
		Doubtful: d.doubtful,
	}
	for _, p := range g.order {
		if d.bodies[p] && p.Op > d.snapshot.Op {
			recovered.Stored = append(recovered.Stored, p)
		}
	}
	core, err := vsr.New(vsr.Config{
		Replica: h.id, Members: h.list, Policy: g.policy, Defects: g.defects,
		Incarnation: wire.Incarnation{Lo: g.boots}, Seed: g.random.Uint64(), Suffix: g.suffix,
		EarlyPrepare: true, CommitFromPrepare: true, AcknowledgeOutOfOrder: true, DeferSeals: true,
		Timers: vsr.Timers{
			PrepareTicks: 2, CommitTicks: 2, HeartbeatTicks: 16, ViewChangeTicks: 2,
			ViewChangeStatusTicks: 30, ProbeTicks: 2, RepairTicks: 2,
		},
	}, recovered)
	if err != nil {
		g.failf("node %d cannot boot: %v", h.id, err)
	}
	h.core = core
	g.steps.booted(h)
	g.step(h, vsr.EnablePreVote{})
}

// step gives a core one input, queues what it asks for, and has the model judge the step.
func (g *group) step(h *host, in vsr.Input) {
	out := h.core.Step(in)
	h.followed = h.followed || h.core.Standing().Status == vsr.StatusNormal
	g.steps.checkCommits(h)
	g.queueWrites(h, &out)
	g.queueReads(h, &out)
	for _, id := range out.Executes {
		g.execute(h, id)
	}
	for _, read := range out.ReadsReady {
		g.counts["read"]++
		if want := g.reads[read.ID]; read.Op < want {
			g.failf("node %d answers a read at op %d, expected at least op %d", h.id, read.Op, want)
		}
	}
	for _, e := range out.Messages {
		ok, is := e.Message.(*wire.PrepareOK)
		if is && ok.Op > h.core.HeldThrough(0) && !g.acknowledgesOverHoles {
			continue
		}
		g.steps.sent(h, e.Message)
		g.network = append(g.network, e)
	}
	g.steps.checkStep(h)
}

func (g *group) queueWrites(h *host, out *vsr.Output) {
	for _, s := range out.StorePrepares {
		id := s.Prepare.Header.ID()
		if g.prepares[id] == nil {
			g.prepares[id], g.order = s.Prepare, append(g.order, id)
		}
		h.queue(vsr.PrepareStored{ID: id}, func(d *disk) { d.storePrepare(s) })
	}
	if s := out.StoreState; s != nil {
		record := *s
		record.Headers = slices.Clone(s.Headers)
		h.queue(vsr.StateStored{LogView: s.LogView}, func(d *disk) { d.storeState(&record) })
	}
	if s := out.StoreSuperblock; s != nil {
		stored := *s
		h.queue(vsr.SuperblockStored{Superblock: stored}, func(d *disk) { d.storeView(stored.View) })
	}
	if c := out.StoreChunk; c != nil {
		h.queue(vsr.ChunkStored{Checkpoint: c.Checkpoint, Offset: c.Total}, nil)
	}
	if c := out.InstallCheckpoint; c != nil {
		g.counts["state transfer"]++
		id := c.Checkpoint
		h.queue(vsr.CheckpointInstalled{ID: id}, func(d *disk) { d.storeSnapshot(id) })
	}
}

// queueReads answers from the durable disk. A snapshot is one byte.
func (g *group) queueReads(h *host, out *vsr.Output) {
	for _, read := range out.Reads {
		answer := vsr.PreparesRead{To: read.To}
		for _, id := range read.IDs {
			if h.durable.bodies[id] {
				answer.Prepares = append(answer.Prepares, g.prepares[id])
			}
		}
		h.queue(answer, nil)
	}
	for _, read := range out.ReadChunks {
		answer, id := vsr.ChunkRead{ReadChunk: read}, h.durable.snapshot
		if read.Offset == 0 && (read.Checkpoint.IsZero() || read.Checkpoint == id) {
			answer.Checkpoint, answer.Snapshot, answer.Total = id, id.Checksum, 1
			answer.Data = []byte{0}
		}
		h.queue(answer, nil)
	}
}

func (g *group) execute(h *host, id wire.PrepareID) {
	if int(id.Op) > len(g.executed) {
		g.executed = append(g.executed, id)
	}
	if g.executed[id.Op-1] != id {
		g.failf("node %d executes %v, expected %v", h.id, id, g.executed[id.Op-1])
	}
	g.steps.checkExecution(h, id)
	h.queue(vsr.Executed{ID: id}, nil)
	_, isChange := members.Change(&g.prepares[id].Header)
	if g.checkpoints && !isChange && g.random.IntN(2) == 0 {
		h.queue(vsr.Checkpointed{ID: id}, func(d *disk) { d.storeSnapshot(id) })
	}
}

// finishJob completes the oldest job of a running node.
func (g *group) finishJob(h *host) {
	j := h.jobs[0]
	h.jobs = h.jobs[1:]
	if j.effect != nil {
		j.effect(&h.durable)
	}
	g.step(h, j.done)
}

// headers returns the whole log that ends with an op.
func (g *group) headers(head wire.PrepareID) []wire.PrepareHeader {
	all := make([]wire.PrepareHeader, head.Op)
	for id := head; id.Op > 0; {
		all[id.Op-1] = g.prepares[id].Header
		id = wire.PrepareID{Op: id.Op - 1, Checksum: all[id.Op-1].Parent}
	}
	return all
}
