package membership

import "github.com/viewstamp/viewstamp/model/explore"

// step takes one step of an enabled action: it applies the effect to a copy of the state.
type step func(effect func(t *Cluster))

// rosters returns each value that Init allows for the variable voters.
func (c Config) rosters() [][epochsMax]NodeSet {
	all, listed := [][epochsMax]NodeSet{{}}, c.Listed()
	for e := range int(c.Epochs()) {
		var longer [][epochsMax]NodeSet
		for _, roster := range all {
			for roster[e] = 1; roster[e] < 1<<c.N; roster[e]++ {
				if e >= len(listed) || roster[e] == listed[e] {
					longer = append(longer, roster)
				}
			}
		}
		all = longer
	}
	return all
}

// Initial returns the initial states.
func (c Config) Initial() (all []State) {
	for _, roster := range c.rosters() {
		s := State{voters: roster}
		s.View[0].started = true
		for r := range c.Nodes() {
			s.Node[r] = Node{Status: Wiped}
			if roster[0].Has(r) {
				s.Node[r] = Node{Status: Normal, Trusted: true}
			}
		}
		all = append(all, s)
	}
	return all
}

// Try calls take for each step of the action.
func (c *Cluster) Try(a Action, take step) {
	switch r := a.Node; a.Kind {
	case Request:
		c.request(r, take)
	case NoOp:
		c.noOp(r, take)
	case Store:
		c.store(r, take)
	case Commit:
		c.commit(r, take)
	case Checkpoint:
		c.checkpoint(r, take)
	case Timeout:
		c.timeout(r, take)
	case Wipe:
		c.wipe(r, take)
	case Install:
		c.install(r, a.Second, take)
	case Enter:
		c.enter(r, a.Second, take)
	case Recover:
		c.recover(r, a.Second, take)
	case Rejoin:
		c.rejoin(r, a.Second, take)
	case Join:
		c.join(r, a.Second, take)
	case Adopt:
		c.adopt(r, a.Second, take)
	case Change:
		c.change(r, a.Second, take)
	case Tell:
		c.tell(r, a.Second, take)
	case JoinLate:
		c.joinLate(r, a.Second, take)
	case StartView:
		c.startView(r, NodeSet(a.Second), take)
	case PowerLoss:
		c.powerLoss(r, a.Second, take)
	case Read:
		stutterIf(c.mayRead(r), take)
	case Retire:
		stutterIf(c.takenOver(a.Second), take)
	case Fence:
		stutterIf(c.needsFence(a.Second), take)
	}
}

// stutterIf takes a step that changes no variable, if it is enabled.
func stutterIf(enabled bool, take step) {
	if enabled {
		take(func(*Cluster) {})
	}
}

// Model returns the model of Membership.tla. A configuration that Validate refuses panics.
func Model(c Config) explore.Model[State, Action] {
	r, actions := newRules(c), c.actions()
	return explore.Model[State, Action]{
		Name: "Membership", Init: c.Initial,
		Key: c.appendKey, Canonical: c.appendCanonical, Format: c.Format,
		Next: func(s State, yield func(Action, State)) {
			now, next := &Cluster{r, s}, &Cluster{Rules: r}
			var a Action
			take := func(effect func(t *Cluster)) {
				next.State = s
				effect(next)
				next.discardUnusable()
				yield(a, next.State)
			}
			for _, a = range actions {
				now.Try(a, take)
			}
		},
		Always: r.Invariants(), Sometimes: r.goals(),
	}
}
