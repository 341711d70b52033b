package membership

import (
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/model/explore"
)

// eachBinding reports whether all views of Membership!Binding have a property.
func (c *Cluster) eachBinding(has func(v uint8) bool) bool {
	return scaffold.ForAll(c.Views(), func(v uint8) bool {
		own := &c.View[v]
		binding := own.started && own.Commit > c.opening(v) &&
			(c.few(c.Damaged, c.Epoch(v)) || c.endsAt(own.Log, own.Commit, v))
		return !binding || has(v)
	})
}

func (c *Cluster) agreement() bool {
	return c.eachBinding(func(v uint8) bool {
		return c.eachBinding(func(w uint8) bool {
			return Same(c.View[v].Log, c.View[w].Log, min(c.View[v].Commit, c.View[w].Commit))
		})
	})
}

func (c *Cluster) committedSurvive() bool {
	return c.eachBinding(func(v uint8) bool {
		return scaffold.ForAllIn(v+1, c.Views()-1, func(w uint8) bool {
			return !c.View[w].started || Same(c.View[v].Log, c.View[w].Log, c.View[v].Commit)
		})
	})
}

func (c *Cluster) mayRead(p uint8) bool {
	v := c.Node[p].View
	confirmed := c.inView(v).Size() >= c.replicationQuorum(c.Epoch(v))
	return c.Leads(p) && confirmed && (!c.ended(p) || c.bug.ReadAfterChange)
}

func (c *Cluster) readsAreFresh() bool {
	return scaffold.ForAll(c.Nodes(), func(p uint8) bool {
		return !c.mayRead(p) || c.eachBinding(func(v uint8) bool {
			return Same(c.View[v].Log, c.Node[p].Log, c.View[v].Commit)
		})
	})
}

func (c *Cluster) takenOver(e uint8) bool {
	return scaffold.ExistsIn(c.First(e), c.First(e+1)-1, func(v uint8) bool {
		early := c.bug.RetireAtCommit || c.bug.RetireAtStart && v > c.First(e)
		return e > 0 && c.View[v].started && (c.View[v].Commit > c.opening(v) || early)
	})
}

func (c *Cluster) handedOver() bool {
	return scaffold.ForAll(c.Epochs(), func(e uint8) bool {
		l := c.View[c.First(e)].Log.Prefix(c.opening(c.First(e)))
		return !c.takenOver(e) || !c.few(c.holders(l, l.Head)|c.Replaced, e)
	})
}

func (c *Cluster) needsFence(e uint8) bool {
	return scaffold.ForAllIn(e+1, c.Epochs()-1, func(d uint8) bool {
		return !c.takenOver(d) && !c.bug.FenceOneEpoch
	})
}

func (c *Cluster) fences(s NodeSet) bool {
	return scaffold.ForAll(c.Epochs(), func(e uint8) bool { return !c.needsFence(e) || c.few(^s, e) })
}

func (c *Cluster) fenceHolds() bool {
	return scaffold.ForAll(c.Nodes(), func(p uint8) bool {
		if !c.Leads(p) || c.ended(p) {
			return true
		}
		following, e := c.inView(c.Node[p].View), c.Epoch(c.Node[p].View)
		return scaffold.ForAll(NodeSet(1)<<c.N, func(s NodeSet) bool {
			return c.few(following&^s, e) || !c.fences(s)
		})
	})
}

func (c *Cluster) settledUnder(p uint8) bool {
	v, l := c.Node[p].View, c.Node[p].Log
	if !c.Leads(p) || l.last().To > 0 || c.View[v].Commit != l.Head {
		return false
	}
	return scaffold.ForAll(c.Nodes(), func(r uint8) bool {
		n := &c.Node[r]
		return n.Status == Normal && n.View == v && n.Held == l.Head
	})
}

func (c *Cluster) newest() (v uint8) {
	for _, n := range c.Node[:c.N] {
		v = max(v, n.View)
		if n.View > 0 && n.View == c.First(c.Epoch(n.View)) {
			v = max(v, c.View[n.View].Log.last().To)
		}
	}
	return v
}

func (c *Cluster) lost() NodeSet { return c.withStatus(Wiped) & c.Replaced }

func (c *Cluster) awaitsTimeout() bool {
	v, restarted := c.newest(), c.withStatus(Recovering)
	return (restarted | c.lost()).Has(c.Primary(v)) ||
		!c.View[v].started && c.inView(v)&restarted != 0
}

func (c *Cluster) lacksQuorum() bool {
	e := c.Epoch(c.newest())
	return (c.voters[e] &^ c.lost()).Size() < c.viewChangeQuorum(e)
}

// Invariants returns the invariants of the module.
func (r *Rules) Invariants() []explore.Property[State] {
	holds := func(name, violation string, is func(*Cluster) bool) explore.Property[State] {
		return scaffold.Holds(name, violation, func(s *State) bool { return is(&Cluster{r, *s}) })
	}
	return []explore.Property[State]{
		holds("Agreement", "two views have committed different ops at one position",
			(*Cluster).agreement),
		holds("CommittedSurvive", "the log of a later view lacks a committed op",
			(*Cluster).committedSurvive),
		holds("ReadsAreFresh", "a primary can answer a read without a committed op",
			(*Cluster).readsAreFresh),
		holds("HandedOver", "old nodes may be erased, but too few new voters have the log",
			(*Cluster).handedOver),
		holds("FenceHolds", "a primary can commit a request behind a fence", (*Cluster).fenceHolds),
	}
}

func (r *Rules) goals() (all scaffold.Goals[State]) {
	last := r.Epochs() - 1
	inLastEpoch := func(has func(c *Cluster, v uint8) bool) func(*State) bool {
		return func(s *State) bool {
			c := &Cluster{r, *s}
			return scaffold.ExistsIn(r.First(last), r.Views()-1, func(v uint8) bool { return has(c, v) })
		}
	}
	all.Add(true, "LastEpochSettles", inLastEpoch(func(c *Cluster, v uint8) bool {
		return c.Node[c.Primary(v)].View == v && c.settledUnder(c.Primary(v))
	}))
	all.Add(r.MaxRequest > 0, "LastEpochCommits", inLastEpoch(func(c *Cluster, v uint8) bool {
		return c.View[v].Commit > c.opening(v)+min(last, 1) // Above the no-op.
	}))
	return all
}

// isFair reports whether a step of the action is one of Membership!FairStep.
func (c *Cluster) isFair(a Action) bool {
	own := c.Node[a.Node].View
	switch a.Kind {
	case NoOp, Commit, Recover, Rejoin, Join, StartView:
		return true
	case Store:
		return c.serves(own)
	case Adopt:
		return c.serves(a.Second)
	case Enter:
		return c.Leads(a.Node) && a.Second == own
	case Tell:
		return c.tellsOpening(a.Second)
	case JoinLate:
		return c.tellsRunning(a.Second)
	case Request, Checkpoint, Timeout, Wipe, Install, Change, PowerLoss, Read, Retire, Fence:
	}
	return false
}

// Fairness is the fairness of Membership!LiveSpec: one class, Membership!FairStep. A configuration
// that Validate refuses panics.
func Fairness(config Config) explore.Fairness[State, Action] {
	r := newRules(config)
	return explore.Fairness[State, Action]{
		Classes: []string{"FairStep"},
		Class: func(s State, a Action) int {
			if (&Cluster{r, s}).isFair(a) {
				return 0
			}
			return -1
		},
	}
}

// Progress is Membership!Progress. A configuration that Validate refuses panics.
func Progress(config Config) []explore.LeadsTo[State] {
	r := newRules(config)
	done := func(s State) bool {
		c := &Cluster{r, s}
		return scaffold.Exists(c.Nodes(), c.settledUnder) || c.awaitsTimeout() || c.lacksQuorum()
	}
	return []explore.LeadsTo[State]{
		{Name: "Progress", From: func(s State) bool { return !done(s) }, To: done},
	}
}
