package membercmd

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/members"
)

// The cluster carries out a change by itself, which takes as long as the new node needs for the
// data. The command only watches, and so must outlast the failure of any node that it asks.

// watchPause is the time between two looks at a change.
const watchPause = 200 * time.Millisecond

// begin asks for a change, and returns the members just after it has begun. It sets the
// request's node to the one that the arguments name.
func begin(
	ctx context.Context, c *client.Client, r *members.Request, args []string,
) (*members.Report, error) {
	before, err := listLatest(ctx, c)
	if err == nil && len(args) > 0 {
		r.Node, err = findNode(before, args[0])
	}
	if err != nil {
		return nil, fmt.Errorf("nothing has changed: %w", err)
	}
	report, err := r.Begin(before, func(r members.Request) (*members.Report, error) {
		return ask(ctx, c, protocol.CodeMembers, r)
	})
	if err != nil {
		return nil, fmt.Errorf("%w; 'viewstamp member list' shows whether the change has begun", err)
	}
	if report.Refusal != "" {
		return nil, errors.New("the change is refused: " + report.Refusal)
	}
	_, err = r.Done(report) // Another operator may have taken the change back already.
	return report, err
}

// await shows the progress of a change until it is complete.
func await(
	ctx context.Context, env *cli.Env, c *client.Client, r members.Request, report *members.Report,
) (*members.Report, error) {
	bar, shown := cli.NewProgress(env.Stderr), ""
	defer bar.Clear()
	for now := stageOf(report); ; {
		if done, err := r.Done(report); done || err != nil {
			return report, err
		}
		if now.text != shown {
			bar.Clear()
			fmt.Fprintln(env.Stderr, cli.Escape(now.text))
			shown = now.text
		}
		bar.Show("groups", report.Groups-now.left, report.Groups)
		select {
		case <-ctx.Done():
			return nil, errors.New("interrupted; the change goes on, and the same command waits for it")
		case <-time.After(watchPause):
		}
		next, err := listLatest(ctx, c)
		switch {
		case err == nil:
			report, now = next, stageOf(next)
		case isFinal(err):
			return nil, fmt.Errorf("%w; the change goes on", err)
		case ctx.Err() == nil:
			now.text = "waiting for a quorum of the nodes to answer"
		}
	}
}

// isFinal reports whether a node has refused a query for a reason that waiting does not remove.
func isFinal(err error) bool {
	var failure *client.Error
	var login *client.LoginError
	return errors.As(err, &login) || !errors.As(err, &failure)
}

// stage is what a change is doing or waiting for, and for how many groups.
type stage struct {
	text string
	left int
}

func stageOf(report *members.Report) stage {
	moving, left, down := false, 0, members.Nodes(0)
	for _, m := range report.Members {
		moving = moving || m.Role == members.RoleJoining || m.Role == members.RoleLeaving
		if m.Role != members.RoleLearner {
			left = max(left, m.GroupsLeft)
		}
		if !m.Reachable && m.Role != members.RoleLearner {
			down |= 1 << m.Node
		}
	}
	for _, m := range report.Members {
		switch {
		case moving || m.Role != members.RoleLearner:
		case !m.Reachable:
			return stage{fmt.Sprintf("waiting for node %d; start it with cluster.address = %q and "+
				"cluster.join", m.Node, m.Mesh), report.Groups}
		case report.Blocked != "":
			text := fmt.Sprintf("node %d cannot become a voter yet: %s", m.Node, report.Blocked)
			return stage{text, m.GroupsLeft}
		case m.Problem != "":
			text := fmt.Sprintf("node %d is to fetch the data, but %s", m.Node, m.Problem)
			return stage{text, m.GroupsLeft}
		default:
			return stage{fmt.Sprintf("node %d is fetching the data%s", m.Node, noteOn(down)), m.GroupsLeft}
		}
	}
	if report.Blocked != "" {
		return stage{"the change cannot end yet: " + report.Blocked, left}
	}
	return stage{"the groups are moving to the new voters" + noteOn(down), left}
}

func noteOn(down members.Nodes) string {
	if down == 0 {
		return ""
	}
	return fmt.Sprintf(" (not reachable: node %v)", down)
}
