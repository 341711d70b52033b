package faultplan

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/sim/testbed"
)

// Rates say how often each kind of fault happens. The comment gives the denominator.
type Rates struct {
	testbed.NetworkRates
	Skew                          int // per 1,000 ticks of a process
	Kill, PowerLoss               int // per 10,000 ticks and process
	KillAll, PowerLossAll         int // per 10,000 ticks
	CrashInWork                   int // per 1,000 jobs of an I/O queue
	CrashInBoot                   int // per 100 boots
	CrashInHost                   int // per 10,000 calls of a host
	FailedOperation               int // per 1,000 jobs of an I/O queue
	SlowDisk                      int // per 1,000 jobs of an I/O queue
	FullDisk                      int // per 10,000 ticks
	RotEnd, RotBatch              int // per 10,000 ticks, of a victim
	RotSuperblock, SuperblockGone int // per 10,000 ticks, of a victim
	Rot, RotFile, Wipe            int // per 10,000 ticks, of a victim
	LostWrite, MisdirectedWrite   int // per 1,000 jobs on a victim's WAL
	Pause                         int // per 10,000 ticks
	LeaveView                     int // per 10,000 ticks
	RotTail, RotAdoption          int // per 10,000 ticks, of a victim
	RotState                      int // per 100 state records that a victim syncs
	RotWaiting                    int // per 100 boots of a victim
	CrashAgain, CrashInRepair     int // per 100 boots
	PowerLossUnflushed            int // per 100 batches that follow an unsynced one
	Forge                         int // per 1,000 frames
	RotOldest                     int // per 10,000 ticks, of a victim
	RotInherited                  int // per 100 views that a victim starts with uncommitted ops
	CrashInMove                   int // per 100 times that a WAL moves bodies
	CrashInRelease                int // per 100 files that a WAL releases
	CrashWhenFull                 int // per 100 state records that a full WAL syncs
	CrashInRestore                int // per 100 checkpoints that a partition has fetched
	CrashInSnapshot               int // per 100 snapshots
	CrashAt, FullAt               int // per 100 times that a process first reaches a point
	Blackout                      int // per 100 executions of an op that no process has synced
	RotInMerge                    int // per 100 ops that a victim stores before another backup
	RotSnapshot                   int // per 100 checkpoints of a victim's partition
	Lag, Evict                    int // per 10,000 ticks
	LowSpace                      int // per 10,000 ticks
	Overload                      int // per 1,000 events and forwarded requests
	RotScattered                  int // per 10,000 ticks
	Detach, Shutdown              int // per 10,000 ticks and process
	OldCopy                       int // per 10,000 ticks, of a victim
	Member                        int // per 10,000 ticks
}

// Feature is a kind of fault that a seed can enable by itself.
type Feature struct {
	// Name identifies it in options, results and the coverage.
	Name string
	// Rate returns its field of Rates.
	Rate func(*Rates) *int
	// Base is its lowest rate.
	Base int
	// Doublings bounds the rate that a seed draws: Base * 2^k, for k from 0 to Doublings.
	Doublings int
	// Late features are drawn from a separate random source, so that they shift nothing else in the
	// plan.
	Late bool
}

// Features lists all kinds of fault.
var Features = []Feature{
	{"lose", func(r *Rates) *int { return &r.Lose }, 5, 5, false},
	{"duplicate", func(r *Rates) *int { return &r.Duplicate }, 5, 5, false},
	{"delay", func(r *Rates) *int { return &r.Delay }, 5, 5, false},
	{"corrupt", func(r *Rates) *int { return &r.Corrupt }, 1, 5, false},
	{"partition", func(r *Rates) *int { return &r.Partition }, 5, 4, false},
	{"clog", func(r *Rates) *int { return &r.Clog }, 5, 5, false},
	{"filter", func(r *Rates) *int { return &r.Filter }, 5, 4, false},
	{"skew", func(r *Rates) *int { return &r.Skew }, 20, 4, false},
	{"kill", func(r *Rates) *int { return &r.Kill }, 3, 4, false},
	{"power_loss", func(r *Rates) *int { return &r.PowerLoss }, 3, 4, false},
	{"kill_all", func(r *Rates) *int { return &r.KillAll }, 3, 3, false},
	{"power_loss_all", func(r *Rates) *int { return &r.PowerLossAll }, 3, 3, false},
	{"crash_in_work", func(r *Rates) *int { return &r.CrashInWork }, 1, 4, false},
	{"crash_in_boot", func(r *Rates) *int { return &r.CrashInBoot }, 5, 2, false},
	{"crash_in_host", func(r *Rates) *int { return &r.CrashInHost }, 5, 5, false},
	{"failed_operation", func(r *Rates) *int { return &r.FailedOperation }, 1, 3, false},
	{"slow_disk", func(r *Rates) *int { return &r.SlowDisk }, 5, 4, false},
	{"full_disk", func(r *Rates) *int { return &r.FullDisk }, 5, 3, false},
	{"rot", func(r *Rates) *int { return &r.Rot }, 5, 3, false},
	{"wipe", func(r *Rates) *int { return &r.Wipe }, 3, 3, false},
	{"lost_write", func(r *Rates) *int { return &r.LostWrite }, 1, 4, false},
	{"misdirected_write", func(r *Rates) *int { return &r.MisdirectedWrite }, 1, 4, false},
	{"pause", func(r *Rates) *int { return &r.Pause }, 5, 4, false},
	{"leave_view", func(r *Rates) *int { return &r.LeaveView }, 5, 4, false},
	{"rot_end", func(r *Rates) *int { return &r.RotEnd }, 10, 3, false},
	{"rot_batch", func(r *Rates) *int { return &r.RotBatch }, 5, 3, false},
	{"rot_superblock", func(r *Rates) *int { return &r.RotSuperblock }, 10, 4, false},
	{"superblock_gone", func(r *Rates) *int { return &r.SuperblockGone }, 2, 2, false},
	{"rot_file", func(r *Rates) *int { return &r.RotFile }, 3, 3, false},
	{"rot_tail", func(r *Rates) *int { return &r.RotTail }, 5, 3, true},
	{"rot_state", func(r *Rates) *int { return &r.RotState }, 3, 3, true},
	{"rot_waiting", func(r *Rates) *int { return &r.RotWaiting }, 10, 2, true},
	{"crash_again", func(r *Rates) *int { return &r.CrashAgain }, 10, 2, true},
	{"crash_in_repair", func(r *Rates) *int { return &r.CrashInRepair }, 10, 2, true},
	{"rot_adoption", func(r *Rates) *int { return &r.RotAdoption }, 5, 3, true},
	{"power_loss_unflushed", func(r *Rates) *int { return &r.PowerLossUnflushed }, 10, 2, true},
	{"forge", func(r *Rates) *int { return &r.Forge }, 10, 4, true},
	{"rot_oldest", func(r *Rates) *int { return &r.RotOldest }, 10, 3, true},
	{"rot_inherited", func(r *Rates) *int { return &r.RotInherited }, 25, 2, true},
	{"crash_in_move", func(r *Rates) *int { return &r.CrashInMove }, 20, 2, true},
	{"crash_in_release", func(r *Rates) *int { return &r.CrashInRelease }, 5, 2, true},
	{"crash_when_full", func(r *Rates) *int { return &r.CrashWhenFull }, 5, 2, true},
	{"crash_in_restore", func(r *Rates) *int { return &r.CrashInRestore }, 10, 2, true},
	{"crash_in_snapshot", func(r *Rates) *int { return &r.CrashInSnapshot }, 1, 1, true},
	{"overload", func(r *Rates) *int { return &r.Overload }, 2, 4, true},
	{"rot_scattered", func(r *Rates) *int { return &r.RotScattered }, 0, 0, true}, // See scatter.
	{"detach", func(r *Rates) *int { return &r.Detach }, 5, 4, true},
	{"shutdown", func(r *Rates) *int { return &r.Shutdown }, 3, 3, true},
	{"crash_at_point", func(r *Rates) *int { return &r.CrashAt }, 20, 2, true},
	{"full_at_point", func(r *Rates) *int { return &r.FullAt }, 20, 2, true},
	{"blackout", func(r *Rates) *int { return &r.Blackout }, 25, 2, true},
	{"low_space", func(r *Rates) *int { return &r.LowSpace }, 5, 3, true},
	{"rot_in_merge", func(r *Rates) *int { return &r.RotInMerge }, 25, 2, true},
	{"rot_snapshot", func(r *Rates) *int { return &r.RotSnapshot }, 10, 2, true},
	{"lag", func(r *Rates) *int { return &r.Lag }, 10, 3, true},
	{"evict", func(r *Rates) *int { return &r.Evict }, 20, 3, true},
	{"old_copy", func(r *Rates) *int { return &r.OldCopy }, 10, 3, true},
	{Member, func(r *Rates) *int { return &r.Member }, 0, 0, true},
}

// Member is the change of members. It depends on the whole plan, so [Rates.Draw] leaves it out.
const Member = "member"

// Always lists the kinds of fault that can happen in every run.
var Always = []string{"lose", "duplicate", "delay", "kill", "pause", "leave_view"}

// Draw switches each early or each late feature on or off. One feature of [Always] is always on.
// If only is not empty, the others stay off, and those in it get the same rates as without it.
func (r *Rates) Draw(between func(least, most int) int, only []string, late bool) {
	sure := ""
	if !late {
		sure = Always[between(0, len(Always)-1)]
	}
	likely := between(1, 4) // In 5. Some seeds get few features, and some most.
	for _, f := range Features {
		if f.Late != late || f.Name == Member {
			continue
		}
		on, rate := between(0, 4) < likely, f.Base<<between(0, f.Doublings)
		if (on || f.Name == sure) && (len(only) == 0 || slices.Contains(only, f.Name)) {
			*f.Rate(r) = rate
		}
	}
}

// On lists the kinds of fault that are switched on.
func (r *Rates) On() (names []string) {
	for _, f := range Features {
		if *f.Rate(r) > 0 {
			names = append(names, f.Name)
		}
	}
	return names
}

// KeepOnly switches all other kinds of fault off, if any are named.
func (r *Rates) KeepOnly(names []string) {
	for _, f := range Features {
		if len(names) > 0 && !slices.Contains(names, f.Name) {
			*f.Rate(r) = 0
		}
	}
}
