package membercmd

import (
	"encoding/json"
	"fmt"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/tolerance"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

func show(env *cli.Env, report *members.Report, asJSON bool) error {
	if asJSON {
		return json.NewEncoder(env.Stdout).Encode(report)
	}
	Table(env, report)
	return nil
}

// Table prints the members, and one line on the state of the cluster.
func Table(env *cli.Env, report *members.Report) {
	env.Table("NODE\tROLE\tMESH\tCLIENT\tREACHABLE\tGROUPS LEFT", func(row func(...any)) {
		for _, m := range report.Members {
			role, reachable, left := string(m.Role), "no", "-"
			if m.Replaces != nil {
				role += fmt.Sprint(", replaces ", *m.Replaces)
			}
			if m.Reachable {
				reachable = "yes"
			}
			if m.Reachable && report.Changing {
				left = fmt.Sprint(m.GroupsLeft, "/", report.Groups)
			}
			row(m.Node, role, m.Mesh, m.Client, reachable, left)
		}
	})
	for _, m := range report.Members {
		if m.Problem != "" {
			fmt.Fprintln(env.Stdout, "node", m.Node, cli.Escape(m.Problem))
		}
	}
	fmt.Fprintln(env.Stdout, cli.Escape(summary(report)))
}

func summary(report *members.Report) string {
	if report.Changing {
		return "a change is in progress: " + stageOf(report).text
	}
	voters, reachable := len(report.Members), Reachable(report)
	healthy, tolerated := tolerance.Losses(voters), report.Survives
	switch {
	case reachable < voters:
		return fmt.Sprintf("node %d reaches only %d of the %d voters; restore the others before you "+
			"stop a node", report.Node, reachable, voters)
	case tolerated < 0:
		return "the cluster takes no writes until its faults are repaired"
	case tolerated < healthy:
		return fmt.Sprintf("the cluster survives the loss of only %d of its %d voters until its faults "+
			"are repaired", tolerated, voters)
	case tolerated == 0:
		return "the cluster stops if one node fails; three voters would survive that"
	default:
		return fmt.Sprintf("the cluster survives the loss of %d of its %d voters", tolerated, voters)
	}
}

// Reachable returns how many members the node of a report reaches.
func Reachable(report *members.Report) int {
	return lists.Count(report.Members, func(m members.Status) bool { return m.Reachable })
}
