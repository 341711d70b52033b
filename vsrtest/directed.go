package vsrtest

import (
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// scriptRounds is the number of ticks for which a script waits for the effect of a timer.
const scriptRounds = 4

// script is a directed schedule: a fixed run that aims at a known bug. It follows the
// counterexample of a mutant (a deliberate defect) of the specification, or a run that is too long
// for a model checker to find. The script is written as moves that any implementation can follow.
// Moves are separated by semicolons.
//
//	request C R    client C sends its current request to replica R
//	tick R, timeout R, restart R
//	run SET K...   deliver messages within SET until none is left: only kinds K, or all but -K
//	elect V SET K... time out and run within SET until view V has started; N is the group's size
//	cut            hold back all messages in flight
//	late AB K...   deliver every message of kinds K that A has ever sent to B
//	first AB K...  deliver only the earliest of those on each link
//	last AB K...   deliver only the latest of those on each link
//	again C R      client C repeats its latest request to replica R
//	rounds SET K... a few times, tick all of SET and run within it
//	commit N R     client d commits N ops through replica R, while all replicas are connected
//	leave R        time out replica R, and let it win a pre-vote if it needs one
//	crash SET      restart all of SET
//	lose D SET OP  the same, with the damage D at op OP
//	down S         end with an outage of side S
//
// Scripts name replicas 0, 1 and 2. A SET is a string of such digits, like 02. In a group of more
// than three, each digit names a side of several replicas: replica 3 belongs to side 0, replica 4
// to side 1, replica 5 to side 0, and so on. So any two of the three sides are a quorum, and no
// single side is. In a set with a 3 or a 4, each digit names a single replica instead.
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

// scripts returns the scripts whose restarts and damage the run's failure model allows.
func (c *cluster) scripts() []script {
	all := slices.Concat(scripts, recoveryScripts(), incidentScripts, damageScripts)
	return slices.DeleteFunc(all, func(s script) bool {
		refused := func(kind string) bool {
			return strings.Contains(s.moves, "lose "+kind) && !c.mayLose(kind)
		}
		return s.needs != nil && !slices.Contains(s.needs, c.schedule.Recovery) ||
			slices.ContainsFunc(damageKinds, refused)
	})
}

// missingKinds returns the kinds of message that the scripts select by name, but that the nodes
// seem to call something else. For example, if ops were committed and no Prepare was delivered, the
// nodes must have another name for it.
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

// findOrigin sets the view that scripts call view 0. It first lets a group that begins in a view
// change or in recovery start its first view.
func (c *cluster) findOrigin() {
	group := c.newPhase(nil, patience)
	for i := 0; i < scriptRounds && !group.united(); i++ {
		c.roundWithin("012", nil)
	}
	c.origin = c.topView(c.all())
}

// playing returns the real replica that a script calls role. A script's replica 0 is the primary of
// the view c.origin.
func (c *cluster) playing(role int) int { return (c.origin + role) % len(c.nodes) }

// follow plays a script. With noise, random steps come between its moves.
func (x *chooser) follow(s script, noise bool) {
	x.findOrigin()
	for move := range strings.SplitSeq(s.moves, ";") {
		if noise && x.chance(0.15) {
			x.run(pick(x, 1, 2, 4))
		}
		x.move(strings.Fields(move))
	}
}

func (c *cluster) move(words []string) {
	digit := func(word string) int { return int(word[0] - '0') }
	replica := func(word string) int { return c.playing(digit(word)) }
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
		// The view N is the next one in which the script's replica 0 is primary again.
		view := len(c.nodes)
		if words[1] != "N" {
			view = digit(words[1])
		}
		c.elect(c.origin+view, words[2], words[3:])
	case "late", "first", "last":
		c.deliverOld(verb, words[1], words[2:])
	case "again":
		number := max(c.client(words[1]).number, 1)
		c.play(Step{Type: Request, Replica: replica(words[2]), Client: words[1], Number: number})
	case "rounds":
		for range scriptRounds {
			c.roundWithin(words[1], words[2:])
		}
	case "commit":
		ops, _ := strconv.Atoi(words[1]) // The scripts are constants.
		for range ops {
			c.move([]string{Request, "d", words[2]})
			c.runWithin("012", nil)
		}
	case "lose":
		c.restartAll(words[2], words[1], digit(words[3]))
	case "crash":
		c.restartAll(words[1], "", 0)
	case "leave":
		c.leave(replica(words[1]))
	case down:
		side := c.side(words[1])
		side = side[:min(len(side), tolerated(len(c.nodes)))]
		c.schedule.Outage = &Outage{Kind: down, Replicas: side, Requests: 2}
	default:
		panic("vsrtest: unknown move " + verb)
	}
}

func (c *cluster) deliverOld(verb, sides string, kinds []string) {
	packets, served := slices.Clone(c.packets), map[[2]int]bool{}
	if verb == "last" {
		slices.Reverse(packets)
	}
	for _, p := range packets {
		link := [2]int{p.from, p.To}
		if c.within(sides[:1], p.from) && c.within(sides[1:], p.To) && allows(kinds, p.Kind) &&
			!served[link] {
			served[link] = verb != "late"
			c.deliver(p, false)
		}
	}
}

func (c *cluster) restartAll(set, damage string, op int) {
	for _, r := range c.side(set) {
		c.play(Step{Type: Restart, Replica: r, Damage: damage, Op: op})
	}
}

func (c *cluster) side(set string) []int {
	return lists.Filter(c.all(), func(r int) bool { return c.within(set, r) })
}

// within reports whether a replica is on one of the sides of a set.
func (c *cluster) within(set string, replica int) bool {
	role := (replica + len(c.nodes) - c.playing(0)) % len(c.nodes)
	if role > 2 && !strings.ContainsAny(set, "34") {
		role = (role + 1) % 2
	}
	return strings.ContainsRune(set, rune('0'+role))
}

// allows reports whether the list K of a move selects a kind. An empty list selects every kind.
func allows(kinds []string, kind string) bool {
	if len(kinds) == 0 || kinds[0][0] == '-' {
		return !slices.Contains(kinds, "-"+kind)
	}
	return slices.Contains(kinds, kind)
}

// runWithin plays the move run. It bounds the deliveries, in case the nodes never stop sending.
func (c *cluster) runWithin(set string, kinds []string) {
	for range 50 * len(c.nodes) {
		i := slices.IndexFunc(c.inFlight, func(p *packet) bool {
			return c.within(set, p.from) && c.within(set, p.To) && allows(kinds, p.Kind)
		})
		if i < 0 {
			return
		}
		c.deliver(c.inFlight[i], false)
	}
}

func (c *cluster) roundWithin(set string, kinds []string) {
	c.tickAll(c.side(set))
	c.runWithin(set, kinds)
}

// elect plays the move elect. Once the new primary has entered the view, the function also ticks
// the replicas of the set, because a replica may need a timer to vote or to fetch a body. It stops
// when the view has started, so that the script decides what comes next.
func (c *cluster) elect(view int, set string, kinds []string) {
	primary := &c.states[view%len(c.nodes)]
	// A timeout usually advances a replica by one view, so this allows one more try than is needed.
	for range view - c.origin + 1 {
		before := primary.View
		for _, r := range c.side(set) {
			if c.states[r].View < view {
				c.play(Step{Type: Timeout, Replica: r})
			}
		}
		c.runWithin(set, kinds)
		if c.preVote && primary.View == before && before < view {
			c.roundWithin(set, kinds) // A pre-vote counts only once its sender is in the view change.
		}
		for i := 0; i < scriptRounds && primary.Status == ViewChange && primary.View == view; i++ {
			c.roundWithin(set, kinds)
		}
		if primary.Status == Normal && primary.View >= view {
			return
		}
	}
}
