package refine

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Untaken is a branch of the core that a search did not take.
type Untaken struct {
	// Branch is the event that would have told of it.
	Branch string
	// Why is the reason, empty if nobody knows one: then the search is not what it seems.
	Why string
}

// excuse says why some branches are not taken, within some bounds.
type excuse struct {
	holds    func(Bounds) bool // nil: always
	branches []string
	why      string
}

func refusals(reasons ...vsr.Refusal) []string {
	return named(string(vsr.EventRefuse), reasons)
}

func admissions(classes ...vsr.Admission) []string {
	return named(string(vsr.EventAdmit), classes)
}

func stopReasons(reasons ...vsr.StopReason) []string {
	return named("Stop", reasons)
}

// named returns the name of the event's branch for each cause.
func named[C fmt.Stringer](event string, causes []C) []string {
	return lists.Map(causes, func(cause C) string { return event + " " + cause.String() })
}

// excuses lists what is known of branches that are not taken; the first that fits is the reason.
// What it names is checked elsewhere: by tables in impl/vsr, by its fuzzing, by the simulator.
func excuses() []excuse {
	solo := func(b Bounds) bool { return b.Replicas == 1 }
	reduced := func(b Bounds) bool { return !b.Full }
	noDiskLost := func(b Bounds) bool { return b.Wipes == 0 }
	return []excuse{
		{nil, refusals(
			vsr.RefuseCluster, vsr.RefuseGroup, vsr.RefuseSender, vsr.RefuseCommand,
		), "only the replicas send messages"},
		{nil, refusals(
			vsr.RefuseQueueFull, vsr.RefuseTooLarge, vsr.RefuseOperation, vsr.RefuseUnderWay,
		), "requests are new, small and for the log, and fewer than the pipeline holds"},
		{nil, refusals(
			vsr.RefuseTooManyReads, vsr.RefuseViewChanged,
		), "no client reads, and no request waits"},
		{noDiskLost, refusals(vsr.RefuseOtherRound), "no client reads, and no disk is lost"},
		{
			nil, refusals(vsr.RefuseBrokenLog, vsr.RefuseDivergence, vsr.RefuseTooLong),
			"all replicas keep the rules",
		},
		{nil, admissions(vsr.RefuseConflict), "all replicas keep the rules"},
		{noDiskLost, refusals(vsr.RefuseWiped), "no disk is lost"},
		{
			func(b Bounds) bool { return b.Checkpoints == 0 }, slices.Concat(
				stopReasons(vsr.StopTransferring),
				admissions(vsr.RefuseTransferring, vsr.RefuseReleased),
			), "no checkpoint is taken",
		},
		{
			func(b Bounds) bool { return b.Views == 0 && b.Crashes == 0 && b.Wipes == 0 },
			slices.Concat(stopReasons(vsr.StopNotNormal), admissions(vsr.RefuseNotNormal)),
			"no replica leaves status normal",
		},
		{nil, stopReasons(vsr.StopChecksumMismatch), "no replica has a superseded body at a " +
			"hollow op"},
		{solo, others(), "it needs a second replica"},
		{reduced, refusals(vsr.RefuseInTransition), "writes end within the step that began them"},
		{reduced, admissions(vsr.RefuseStoring), "writes end within the step that began them"},
		{
			reduced, slices.Concat(
				refusals(vsr.RefuseStale, vsr.RefuseUnknownOp), admissions(vsr.RefuseOldView),
			), "messages that their receiver would ignore are dropped",
		},
		{
			func(b Bounds) bool { return b.Crashes == 0 && b.Wipes == 0 && b.Checkpoints == 0 },
			refusals(vsr.RefuseUnsolicited),
			"no replica restarts or fetches, so no answer can arrive too late",
		},
		{
			func(b Bounds) bool { return b.Requests == 0 }, slices.Concat(
				classes(), refusals(
					vsr.RefusePrepare, vsr.RefuseUnknownOp, vsr.RefuseStatus,
				), stopReasons(
					vsr.StopMissingHeader, vsr.StopMissingBody, vsr.StopAwaitingExecution),
			), "there is no request",
		},
		{
			func(b Bounds) bool { return b.Views == 0 }, slices.Concat(
				refusals(
					vsr.RefuseNewer, vsr.RefuseRepeated, vsr.RefuseStatus, vsr.RefuseUnsolicited,
					vsr.RefuseWiped, vsr.RefuseOtherRound,
				), admissions(vsr.RefuseNewerView, vsr.RefuseIsPrimary, vsr.RefuseOldView),
			), "no replica leaves the first view",
		},
		{
			func(b Bounds) bool { return b.Requests == 1 }, admissions(vsr.RefuseGap),
			"there is one op only",
		},
	}
}

// classes are all classes of prepares.
func classes() []string {
	return admissions(lists.Span(vsr.AdmitNext, vsr.RefuseReleased)...)
}

// others are the branches that a message of another replica takes.
func others() []string {
	return slices.Concat(classes(), refusals(
		vsr.RefuseStale, vsr.RefuseNewer, vsr.RefuseStatus, vsr.RefuseUnknownOp,
		vsr.RefusePrepare, vsr.RefuseUnsolicited, vsr.RefuseRepeated, vsr.RefuseInTransition,
	), stopReasons(vsr.StopMissingHeader, vsr.StopMissingBody))
}

// untaken lists the branches that were not covered, each with its reason.
func untaken(b Bounds, covered map[string]bool) []Untaken {
	known := excuses()
	var out []Untaken
	for _, branch := range branches() {
		if covered[branch] {
			continue
		}
		u := Untaken{Branch: branch}
		for _, e := range known {
			if slices.Contains(e.branches, branch) && (e.holds == nil || e.holds(b)) {
				u.Why = e.why
				break
			}
		}
		out = append(out, u)
	}
	return out
}
