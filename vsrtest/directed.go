package vsrtest

import (
	"slices"
	"strings"
)

// script is a directed schedule: the counterexample of a mutant of spec/Paper.tla, or of a bug
// that needs larger bounds than a search can cover. It is written as moves that
// any implementation can follow. Moves are separated by semicolons.
//
//	request C R    client C sends its current request to replica R
//	tick R, timeout R, restart R
//	run SET K...   deliver messages within SET until none is left: only kinds K, or all but -K
//	elect V SET K... time out and run within SET until view V has started; N is the group's size
//	cut            hold back all messages in flight
//	late AB K...   deliver every message of kinds K that A has ever sent to B
//	first AB K...  deliver only the earliest of those on each link
//
// Scripts name replicas 0, 1 and 2. In a larger group the further replicas side with 0 and 1 in
// turn, so that any two of the three sides are a quorum and no single side is.
type script struct {
	name  string
	needs []Recovery // Nil means any.
	moves string
}

var (
	withRestarts = []Recovery{Diskless, Durable}
	scripts      = []script{
		{"primary_keeps_own_log", nil, "request a 0; run 02; cut; elect 1 12; request b 1; run 12"},
		{"longest_log_wins", nil, `request a 0; request b 0; cut; elect 1 12; request c 1; run 12;
			cut; elect 2 02; run 02`},
		{"transfer_truncates", nil, `request a 0; run 02; cut; elect 1 01 -StartView; cut;
			request b 1; tick 1; run 12 Prepare Commit; cut; elect 2 02; request c 2; run 02`},
		{"client_table_keeps_dropped", nil, `request a 0; cut; elect 1 12; tick 1; run 012;
			elect N 012`},
		{"start_view_repeated", nil, `elect 1 12; request a 1; run 12; late 12 StartView; cut;
			elect 2 02; request b 2; run 02`},
		{"prepare_in_view_change", nil, `request a 0; cut; elect 1 12 -StartView; cut;
			late 02 Prepare; run 02 PrepareOK Prepare; request b 1; late 12 StartView; run 12`},
		{"commit_without_quorum", nil, "request a 0; run 0; cut; elect 1 12; request b 1; run 12"},
		{"no_client_table", nil, `request a 0; run 02 Prepare; cut; elect 1 12 -PrepareOK;
			request a 1; request a 1; run 012; tick 1; run 012`},
		{"counts_old_oks", nil, `request a 0; run 0; cut; elect 1 12; tick 1; run 012;
			elect N 012; request b 0; late 00 PrepareOK; late 02 Prepare; run 02 PrepareOK`},
		{"recovering_votes", withRestarts, `request a 0; run 02; cut; restart 2; cut; elect 1 12;
			request b 1; run 12`},
		{"recovery_forgets_view", withRestarts, `timeout 1; cut; restart 1;
			run 012 Recovery RecoveryResponse; late 12 StartViewChange; cut; restart 2;
			run 012 Recovery RecoveryResponse; request a 0; run 02 Prepare PrepareOK; cut;
			late 21 StartViewChange DoViewChange; run 1; request b 1; run 12`},
		{"recovery_without_nonce", withRestarts, `restart 2; run 012; request a 0; run 02; cut;
			restart 2; cut; late 02 RecoveryResponse; late 12 RecoveryResponse; elect 1 12;
			request b 1; run 12`},
		{"restart_forgets_vote", withRestarts, `timeout 1; run 12 StartViewChange; cut; restart 2;
			run 02; request a 0; run 02; cut; late 21 DoViewChange; run 1; request b 1; run 12`},
	}
)

// scriptsFor returns the scripts that a group can play.
func scriptsFor(replicas int, recovery Recovery) []script {
	return slices.DeleteFunc(slices.Concat(scripts, recoveryScripts()), func(s script) bool {
		return replicas < 3 || s.needs != nil && !slices.Contains(s.needs, recovery)
	})
}

// missingKinds returns the kinds that the scripts select by, and that the runs must have needed,
// but that no delivered message had. The nodes then have other names for them.
func (v Coverage) missingKinds() []string {
	var needed []string
	if v.Committed > 0 {
		needed = append(needed, "Prepare", "PrepareOK")
	}
	if v.ViewChanges > 0 {
		needed = append(needed, "StartViewChange", "DoViewChange", "StartView")
	}
	if v.Recoveries > 0 && v.diskless {
		needed = append(needed, "Recovery", "RecoveryResponse")
	}
	return slices.DeleteFunc(needed, func(kind string) bool { return v.Delivered[kind] > 0 })
}

// follow plays a script. With noise, random steps come between its moves.
func (x *chooser) follow(s script, noise bool) {
	for move := range strings.SplitSeq(s.moves, ";") {
		if noise && x.chance(0.15) {
			x.run(pick(x, 1, 2, 4))
		}
		x.move(strings.Fields(move))
	}
}

func (c *cluster) move(words []string) {
	replica := func(word string) int { return int(word[0] - '0') }
	switch verb := words[0]; verb {
	case Request:
		c.play(Step{
			Type: verb, Replica: replica(words[2]), Client: words[1], Number: c.client(words[1]).next(),
		})
	case Tick, Timeout, Restart:
		c.play(Step{Type: verb, Replica: replica(words[1])})
	case "cut":
		c.loseAll()
	case "run":
		c.runWithin(words[1], words[2:])
	case "elect":
		view := len(c.nodes)
		if words[1] != "N" {
			view = replica(words[1])
		}
		c.elect(view, words[2], words[3:])
	case "late", "first":
		served := map[[2]int]bool{}
		for _, p := range c.packets {
			link := [2]int{p.from, p.To}
			if within(words[1][:1], p.from) && within(words[1][1:], p.To) &&
				allows(words[2:], p.Kind) && !served[link] {
				served[link] = verb == "first"
				c.deliver(p, false)
			}
		}
	default:
		panic("vsrtest: unknown move " + verb)
	}
}

// within reports whether a replica is on one of the sides of a set.
func within(set string, replica int) bool {
	if replica > 2 {
		replica = (replica + 1) % 2
	}
	return strings.ContainsRune(set, rune('0'+replica))
}

func allows(kinds []string, kind string) bool {
	if len(kinds) == 0 || kinds[0][0] == '-' {
		return !slices.Contains(kinds, "-"+kind)
	}
	return slices.Contains(kinds, kind)
}

func (c *cluster) runWithin(set string, kinds []string) {
	for range 50 * len(c.nodes) {
		i := slices.IndexFunc(c.inFlight, func(p *packet) bool {
			return within(set, p.from) && within(set, p.To) && allows(kinds, p.Kind)
		})
		if i < 0 {
			return
		}
		c.deliver(c.inFlight[i], false)
	}
}

func (c *cluster) elect(view int, set string, kinds []string) {
	for range view + 1 {
		for r := range c.nodes {
			if within(set, r) && c.states[r].View < view {
				c.play(Step{Type: Timeout, Replica: r})
			}
		}
		c.runWithin(set, kinds)
		if s := c.states[view%len(c.nodes)]; s.Status == Normal && s.View >= view {
			return
		}
	}
}
