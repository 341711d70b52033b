package main

import "github.com/viewstamp/viewstamp/vsrtest"

// defect changes one line of replica.go. The defects were written without knowledge of the search,
// to measure it. Do not tune the search to them, and do not remove one because it is missed.
type defect struct {
	name string
	// old occurs once in replica.go, and new replaces it.
	old, new string
	// replicas and recovery are set where the changed line needs them to have an effect.
	replicas int
	recovery vsrtest.Recovery
}

var defects = []defect{
	// Normal operation.
	{name: "half_is_a_quorum", replicas: 4, old: "quorum: size/2 + 1", new: "quorum: (size + 1) / 2"},
	{name: "request_in_view_change", old: "\tif !r.leads() {", new: "if r.primary() != r.me {"},
	{name: "repeats_latest_request", old: "q.Number <= r.logged[", new: "q.Number < r.logged["},
	{name: "repeats_older_request", old: "q.Number <= r.logged[", new: "q.Number == r.logged["},
	{name: "repeats_pending_request", old: "q.Number <= r.logged[", new: "q.Number <= r.executed["},
	{name: "replies_to_pending_repeat", old: "q.Number == r.executed[", new: "q.Number == r.logged["},
	{
		name: "prepare_commits_previous_op",
		old:  "Log: r.log[op-1:], Commit: r.commit", new: "Log: r.log[op-1:], Commit: op - 1",
	},
	{name: "gap_of_one", old: "m.Op > len(r.log)+1 &&", new: "m.Op > len(r.log)+2 &&"},
	{name: "appends_repeated_prepare", old: "if m.Op > len(r.log) {", new: "if m.Op >= len(r.log) {"},
	{
		name: "repeated_prepare_cuts_log",
		old:  "if m.Op > len(r.log) {", new: "if r.log = r.log[:m.Op-1:m.Op-1]; true {",
	},
	{name: "acknowledges_next_op", old: "Op: len(r.log), to:", new: "Op: len(r.log) + 1, to:"},
	{name: "acknowledgements_add_up", old: "max(r.oks[from], m.Op)", new: "r.oks[from] + 1"},
	{name: "acknowledgement_covers_log", old: "max(r.oks[from], m.Op)", new: "len(r.log)"},
	{
		name: "commits_second_highest", replicas: 5,
		old: "r.execute(held[i])", new: "r.execute(held[len(held)-2])",
	},
	{name: "commits_lowest", old: "r.execute(held[i])", new: "r.execute(held[0])"},
	{
		name: "commit_from_later_view",
		old:  "if r.follows(from, m) {", new: "if r.follows(from, m) || m.View > r.view {",
	},
	{
		name: "commit_from_earlier_view",
		old:  "if r.follows(from, m) {", new: "if r.follows(from, m) || m.View < r.view {",
	},
	{name: "commit_never_fetches", old: "if m.Commit > len(r.log) {", new: "if false {"},

	// View change.
	{
		name: "view_change_never_times_out",
		old:  "if r.status != recovering && !r.leads() {", new: "if r.status == normal && !r.leads() {",
	},
	{
		name: "timeout_skips_a_view", replicas: 4,
		old: "r.changeView(r.view + 1)", new: "r.changeView(r.view + 2)",
	},
	{
		name: "view_change_counts_as_normal",
		old:  "r.status, r.view = viewChange, view",
		new:  "r.status, r.view, r.lastNormal = viewChange, view, r.view",
	},
	{name: "keeps_old_votes", old: "clear(r.votes)", new: ""},
	{name: "keeps_old_start_view_changes", replicas: 5, old: "clear(r.changing)", new: ""},
	{
		name: "counts_votes_of_earlier_view",
		old:  "r.status != viewChange || m.View != r.view", new: "r.status != viewChange",
	},
	{
		name: "late_vote_starts_view_again",
		old:  "r.status != viewChange || m.View != r.view", new: "m.View != r.view",
	},
	{
		name: "start_view_change_is_a_vote",
		old:  `if m.Kind == "DoViewChange" {`, new: "if true {",
	},
	{
		name: "vote_omits_uncommitted",
		old:  "Log: r.log, LastNormal:", new: "Log: r.log[:r.commit], LastNormal:",
	},
	{
		name: "vote_holds_two_uncommitted",
		old:  "Log: r.log, LastNormal:", new: "Log: r.log[:min(len(r.log), r.commit+2)], LastNormal:",
	},
	{
		name: "vote_claims_previous_view",
		old:  "LastNormal: r.lastNormal", new: "LastNormal: r.view - 1",
	},
	{
		name: "last_normal_has_four_bits",
		old:  "LastNormal: r.lastNormal", new: "LastNormal: r.lastNormal % 16",
	},
	{
		name: "vote_needs_everyone",
		old:  "len(r.changing)+1 >= r.quorum", new: "len(r.changing) >= r.quorum",
	},
	{name: "ranks_by_view_alone", old: ", len(vote.Log)-len(best.Log))", new: ", 0)"},
	{
		name: "ranks_by_view_and_commit",
		old:  ", len(vote.Log)-len(best.Log))", new: ", vote.Commit-best.Commit)",
	},
	{
		name: "ranks_by_commit_and_length",
		old:  "cmp.Or(vote.LastNormal-best.LastNormal,", new: "cmp.Or(vote.Commit-best.Commit,",
	},
	{
		name: "later_or_longer_wins",
		old:  "if order > 0 &&", new: "if (order > 0 || len(vote.Log) > len(best.Log)) &&",
	},
	{
		name: "new_view_commits_its_log",
		old:  "r.adopt(r.view, best.Log, commit)", new: "r.adopt(r.view, best.Log, len(best.Log))",
	},
	{
		name: "start_view_commits_its_log",
		old:  `"StartView", Log: r.log, Commit: r.commit`,
		new:  `"StartView", Log: r.log, Commit: len(r.log)`,
	},
	{
		name: "start_view_forgets_vote",
		old:  "if m.View < r.view ||", new: "if m.View < r.lastNormal ||",
	},
	{
		name: "refuses_shorter_log",
		old:  "if !known || len(", new: "if !known && len(m.Log) == len(r.log) || len(",
	},
	{
		name: "last_normal_never_moves",
		old:  "= normal, view, view, slices", new: "= normal, view, r.lastNormal, slices",
	},
	{
		name: "adopts_only_the_suffix",
		old:  "view, slices.Clone(log)",
		new:  "view, slices.Concat(r.log[:min(len(r.log), len(log))], log[min(len(r.log), len(log)):])",
	},
	{
		name: "keeps_ops_beyond_new_log",
		old:  "view, slices.Clone(log)",
		new:  "view, slices.Concat(log, r.log[min(len(r.log), len(log)):])",
	},
	{name: "keeps_old_acknowledgements", old: "clear(r.oks)", new: ""},
	{
		name: "client_table_omits_uncommitted",
		old:  "for _, q := range r.log {", new: "for _, q := range r.log[:min(commit, len(r.log))] {",
	},
	{
		name: "client_table_from_last_ops",
		old:  "for _, q := range r.log {", new: "for _, q := range r.log[max(0, len(r.log)-16):] {",
	},

	// State transfer.
	{
		name: "follows_in_view_change",
		old:  "case m.View == r.view && r.status == normal:", new: "case m.View == r.view:",
	},
	{name: "state_from_view_change", old: "\t\tif r.leads() {", new: "\t\tif r.primary() == r.me {"},
	{
		name: "state_holds_100_ops",
		old:  `"NewState", Log: r.log,`, new: `"NewState", Log: r.log[:min(100, len(r.log))],`,
	},
	{
		name: "state_omits_uncommitted",
		old:  `"NewState", Log: r.log,`, new: `"NewState", Log: r.log[:r.commit],`,
	},
	{name: "fetches_only_later_views", old: "if m.View >= r.view {", new: "if m.View > r.view {"},

	// Restart and recovery.
	{
		name: "restart_loses_last_op", recovery: vsrtest.Durable,
		old: "old.lastNormal, old.log,",
		new: "old.lastNormal, old.log[:max(old.commit, len(old.log)-1)],",
	},
	{
		name: "restart_forgets_last_normal", recovery: vsrtest.Durable,
		old: "old.status, old.lastNormal,", new: "old.status, 0,",
	},
	{
		name: "restart_is_always_normal", recovery: vsrtest.Durable,
		old: "= old.status, old.lastNormal,", new: "= normal, old.lastNormal,",
	},
	{
		name: "restart_forgets_client_table", recovery: vsrtest.Durable,
		old: "old.log, old.logged", new: "old.log, r.logged",
	},
	{
		name: "recovering_times_out", recovery: vsrtest.Diskless,
		old: "if r.status != recovering && !r.leads() {", new: "if !r.leads() {",
	},
	{
		name: "recovery_omits_uncommitted", recovery: vsrtest.Diskless,
		old: "answer.Commit = r.log, r.commit", new: "answer.Commit = r.log[:r.commit], r.commit",
	},
	{
		name: "recovery_answered_in_view_change", recovery: vsrtest.Diskless,
		old: "} else if r.status == normal {", new: "} else {",
	},
	{
		name: "recovery_from_earlier_view", recovery: vsrtest.Diskless,
		old: "ok && latest.View == view &&", new: "ok &&",
	},
	{
		name: "recovery_from_primary_alone", recovery: vsrtest.Diskless,
		old: "len(r.votes) > r.size-r.quorum", new: "len(r.votes) > 0",
	},
}

// notFound gives the reason for each defect that the default run passes.
var notFound = map[string]string{
	"state_from_view_change": "missed: 500 seeds find it",

	// With three replicas, a backup and its primary are a quorum. Five replicas show these.
	"prepare_commits_previous_op": "harmless with three replicas",
	"start_view_commits_its_log":  "harmless with three replicas",
	"keeps_old_acknowledgements":  "harmless with three replicas",

	"timeout_skips_a_view":         "harmless: one of the two remaining primaries runs",
	"keeps_old_start_view_changes": "harmless: a replica may vote without waiting",
	"late_vote_starts_view_again":  "harmless: the primary's own log wins again",
	"refuses_shorter_log":          "harmless: a further view change repairs the backup",
	"fetches_only_later_views":     "harmless: a further view change repairs the backup",
	"recovery_from_primary_alone":  "harmless: the replica keeps its view number across a restart",
}
