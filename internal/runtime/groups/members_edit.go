package groups

import (
	"context"
	"errors"
	"fmt"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/tolerance"
)

// Several operators and nodes may edit the member list at once. The log accepts only the first list
// that is proposed as the successor of a version. So an editor reads the list from the primary of
// the group [First], and proposes that list's successor. It repeats both steps until it reads a
// later version. [members.Request.Decide] then says whether the change was made (R34).

const (
	// codeReadList asks for the list that the primary has executed. The reply to this linearizable
	// read has no body for version 0.
	codeReadList = 0x4000_0141
	// codeProposeList asks the primary to append the list in the request's body to the log. The reply
	// does not show the outcome.
	codeProposeList = 0x4000_0142
)

// ErrNoAnswer reports that the first group's primary did not answer in time.
var ErrNoAnswer = errors.New("no quorum of the voters has answered")

// serveList answers the two requests above, and reports false for any other.
func (g *Group) serveList(m *wire.Request) bool {
	switch {
	case g.id != First:
		return false
	case m.Code == codeReadList:
		g.host.Ask(m, vsr.ReadLinearizable, func() ([]byte, uint32) {
			if list := g.host.ExecutedMembers(); list != nil && list.Version > 0 {
				return list.Encode(), 0
			}
			return nil, 0
		})
	case m.Code == codeProposeList:
		if g.mayProposeList() {
			g.proposeList(m.Body)
		}
		g.Deliver(g.ReplyTo(m, 0))
	default:
		return false
	}
	return true
}

// proposal records when this node last proposed a list: the view, and the lowest op that the list
// can have been given.
type proposal struct {
	view wire.View
	op   wire.Op
}

// passed reports whether the proposal no longer counts as pending. That is so once the view has
// changed, or once the replica has executed either the proposal's op or its whole log.
func (p proposal) passed(now vsr.Standing) bool {
	return now.View != p.view || now.CommitMin >= min(p.op, now.Head)
}

func (n *Node) listRequest(code uint32, body []byte) *wire.Request {
	return &wire.Request{
		Cluster: n.cluster, Client: n.DrawClient(), Number: 1, Operation: wire.OperationNonReplicated,
		Code: code, Body: body,
	}
}

// propose sends a list to the primary, and does not wait.
func (n *Node) propose(list *members.List) {
	n.Group(First).Offer(n.listRequest(codeProposeList, list.Encode()), NewWaiter())
}

// readList returns a list that is at least as new as any that was committed before the call.
func (n *Node) readList(ctx context.Context) (*members.List, error) {
	for ; ctx.Err() == nil; n.clock.Wait(ctx, nil, surveyTicks*n.config.Tick) {
		reply := n.Group(First).Ask(ctx, n.listRequest(codeReadList, nil))
		if reply.Status != 0 {
			continue
		}
		if len(reply.Body) == 0 {
			return n.Members(), nil
		}
		list, err := members.Decode(reply.Body)
		if err == nil {
			n.hear(list)
		}
		return list, err
	}
	return nil, fmt.Errorf("%w: %w", ErrNoAnswer, ctx.Err())
}

// Edit begins a change of members, and returns when the log has accepted it. The change then goes
// on by itself. A change that cannot be made has a Refusal in the report.
//
// The caller may repeat the request. request.Seen names the version of the list that the change is
// based on, so that a repeated request cannot make the change twice. If request.Seen is nil, Edit
// sets it to the present version.
//
// Errors: [ErrNoAnswer]. The change may still begin.
func (n *Node) Edit(ctx context.Context, request *members.Request) (*members.Report, error) {
	send := func(r members.Request) (*members.Report, error) { return n.editSeen(ctx, r) }
	if request.Seen != nil {
		return send(*request)
	}
	storedReport := n.Report()
	list, err := n.readList(ctx)
	if err != nil {
		return nil, err
	}
	report := n.report(list)
	if request.Action == members.ActionList {
		return report, nil
	}
	// The caller may have taken the node number from this node's stored list, which can lag. The
	// number may meanwhile belong to another machine.
	if request.NamesAnother(storedReport, report) {
		report.Refusal = fmt.Sprintf("node %d has left, and another machine has its number; look at "+
			"the member list", request.Node)
		return report, nil
	}
	return request.Begin(report, send)
}

// editSeen proposes the change as the successor of the version in request.Seen, until the change
// has been made or is refused.
func (n *Node) editSeen(ctx context.Context, request members.Request) (*members.Report, error) {
	for {
		list, err := n.readList(ctx)
		if err != nil {
			return nil, err
		}
		next, err := request.Decide(list, n.recentList(request.Seen.Version+1))
		if err == nil && next != list {
			err = n.health(list).CheckChange(list, next)
		}
		if err != nil {
			report := n.report(list)
			report.Refusal, report.Outdated = err.Error(), errors.Is(err, members.ErrOutdated)
			return report, nil
		}
		if next == list {
			return n.report(list), nil
		}
		n.propose(next)
		n.clock.Wait(ctx, nil, surveyTicks*n.config.Tick/2)
	}
}

func (n *Node) recentList(version uint64) *members.List {
	list := n.members.recent[version%recentLists].Load()
	if list == nil || list.Version != version {
		return nil
	}
	return list
}

// AnnounceAddress is a task for one of the cluster's first members. mesh is this node's address for
// peers, as its configuration gives it. If the stored list has another address, the task corrects
// the list, because a node that has joined later knows only the addresses in the list. If the
// member was ever moved, the task only logs the difference ([members.ErrMoved]).
func (n *Node) AnnounceAddress(ctx context.Context, mesh string) error {
	list := n.Members()
	own := list.Member(n.config.Replica)
	if list.Version == 0 || own.Mesh == mesh {
		return nil
	}
	request := &members.Request{
		Action: members.ActionAddress, Node: int(own.Node), Address: members.Address{Mesh: mesh},
		Configured: true,
	}
	var refusal string
	if own.Former != "" { // The stored list decides, so the warning does not wait for a quorum.
		refusal = members.ErrMoved.Error()
	} else if report, err := n.Edit(ctx, request); err == nil {
		refusal = report.Refusal
	}
	if refusal != "" {
		n.config.Log.Warn("the member list keeps another address for this node", "listed", own.Mesh,
			"configured", mesh, "reason", refusal)
	}
	return nil // The only error is the end of the context.
}

func (n *Node) health(list *members.List) *tolerance.Health {
	verdict := n.peers.Verdict()
	h := &tolerance.Health{
		Up: n.reached() & list.Nodes() &^ verdict.Leaving, Stalled: verdict.Stalled, Full: verdict.Short,
	}
	for node := range list.Nodes().All {
		report := n.peers.LastReport(node)
		h.Links[node] = members.Nodes(report.Links)
		h.Halted.AddIf(report.Halted, node)
	}
	h.Links[n.config.Replica] = verdict.Links
	if !n.Holds(failoverLevel) { // Nodes below that level report no links.
		h.AssumeLinks()
	}
	return h
}

// Report describes the members as this node has stored them. It asks no other node, and does not
// block.
func (n *Node) Report() *members.Report { return n.report(n.Members()) }

// Blocked returns why the change of members in a list cannot take its next step, or "". It does not
// block.
func (n *Node) Blocked(list *members.List) string {
	if !list.Changing() {
		return ""
	}
	if err := n.health(list).CheckProgress(list); err != nil {
		return err.Error()
	}
	return ""
}

func (n *Node) report(list *members.List) *members.Report {
	r := &members.Report{
		Node: int(n.config.Replica), Version: list.Version, Epoch: list.Target().Number,
		Changing: list.Changing(), ClusterID: list.ID, SessionsMax: list.SessionsMax,
	}
	health := n.health(list)
	r.Survives = health.Survives(list)
	r.Blocked = n.Blocked(list)
	for range n.All {
		r.Groups++
	}
	for i := range list.Members {
		m := &list.Members[i]
		status := members.Status{
			Node: int(m.Node), Address: m.Address, Role: list.Role(m), Reachable: n.Reaches(m.Node),
			Since: m.Since, Problem: health.Problem(m.Node), Name: m.Name, Silent: n.silence(m.Node),
		}
		for old := range m.Replaces.All {
			status.Replaces = new(int(old))
		}
		if status.Reachable && r.Changing {
			status.GroupsLeft = int(n.peers.LastReport(m.Node).GroupsLeft)
		}
		r.Members = append(r.Members, status)
	}
	return r
}
