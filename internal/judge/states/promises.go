package states

import "slices"

// A replica owes what it has told others, and not what it has only held in memory. Its duties grow
// with its state, a message makes them binding, and a restart takes back the rest.

// duties is what other replicas may expect of a replica.
type duties struct {
	// promised is the highest view in which the replica voted or acknowledged.
	promised int
	// lastNormal is the highest view whose log the replica has certainly adopted.
	lastNormal int
	// owed is the part of the log of view owedIn on which other replicas may rely.
	owed   log
	owedIn int
}

// promises reports whether the step has sent something on which others may rely. A reply says only
// that a request is committed, and the replica that first committed it already owes that.
func (x *change) promises() bool { return x.acknowledges() || x.public().maySend("DoViewChange") }

// acknowledges reports whether a commit may count the replica's stored ops after the step. A vote
// binds its replica to a view, but acknowledges no op.
func (x *change) acknowledges() bool {
	told := x.public()
	return x.primary && len(told.Sent) > 0 || told.maySend("PrepareOK")
}

// acknowledge records that a replica may have acknowledged each op that it has on its disk.
func (c *Checker) acknowledge(replica int) {
	r := &c.replicas[replica]
	for _, o := range r.unacknowledged {
		if _, lacks := r.gaps[o]; !lacks && r.log.hasAt(o.number, o) {
			o.promisers |= 1 << replica
		}
	}
	r.unacknowledged = r.unacknowledged[:0]
}

// lastAcknowledged returns the highest op of a log that a replica may have acknowledged, or 0.
func (l log) lastAcknowledged(replica int) int {
	n := len(l)
	for n > 0 && !l[n-1].acknowledgedBy(replica) {
		n--
	}
	return n
}

func (o *op) acknowledgedBy(replica int) bool { return o.promisers&(1<<replica) != 0 }

// bind makes a replica's present duties outlive a restart.
func (c *Checker) bind(replica int) {
	r := &c.replicas[replica]
	r.told = r.duties
	for _, v := range r.untoldViews {
		v.announced, v.votes = true, nil
	}
	r.untoldViews = nil
}

// forgetUntold resets a restarted replica's duties to those of its last promise. If the replica is
// still in a view that it has started, it may have stored that view's log, which remains a merge.
func (c *Checker) forgetUntold(r *replica) {
	for _, v := range r.untoldViews {
		if r.state.View >= v.number {
			c.merges = append(c.merges, merge{v.number, v.start})
		}
		c.started = slices.DeleteFunc(c.started, func(w *view) bool { return w == v })
		v.started, v.start, v.log = false, nil, nil
		clear(v.held)
	}
	r.duties, r.untoldViews = r.told, nil
}

// leads reports whether the replica acts as the primary of its view. A primary-elect does so from
// its StartView on, even if it becomes normal only later.
func (c *Checker) leads(x *change) bool {
	now := x.State
	if c.primaryOf(now.View) != x.Replica || now.Status == Recovering {
		return false
	}
	goesOn := x.r.leads && !x.Restart && x.before.Status == ViewChange && x.before.View == now.View
	return now.Status == Normal || x.public().sent("StartView") || goesOn
}

// noteOffer records the log of a primary-elect that may have sent StartView under another name.
func (c *Checker) noteOffer(x *change) {
	v := c.view(x.State.View)
	if c.isElect(x) && x.public().maySend("StartView") &&
		c.yields(c.votesFor(x, v), x.r.log, v.number) {
		v.offer = new(x.r.log)
	}
}

// noteFollower takes a normal backup as evidence that the primary has announced its view.
func (c *Checker) noteFollower(x *change) {
	v, primary := c.view(x.State.View), c.primaryOf(x.State.View)
	if x.State.Status != Normal || x.Replica == primary || v.announced {
		return
	}
	if r := &c.replicas[primary]; !v.started && v.offer != nil {
		c.start(v, *v.offer)
		r.promised = max(r.promised, v.number)
		r.leads = r.leads || r.state.View == v.number
	}
	if v.started {
		c.bind(primary)
		c.acknowledge(primary)
	}
}
