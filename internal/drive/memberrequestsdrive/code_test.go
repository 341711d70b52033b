package memberrequestsdrive

import (
	"errors"
	"fmt"
	"math"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/models/memberrequests"
)

// These tests visit every state of a small configuration, and require that the production code
// answers each request as the model does.

func addressOf(machine uint8) members.Address {
	return members.Address{Mesh: fmt.Sprint("machine", machine, ":1")}
}

// realList returns a version of the list, whose machines are learners beside the founder.
func realList(s *memberrequests.State, version uint8) *members.List {
	list := members.Founders("name", []members.Address{addressOf(0)})
	list.Version = uint64(version)
	for number, m := range s.Lists[version] {
		if m != (memberrequests.Member{}) {
			list.Members = append(list.Members, members.Member{
				Node: wire.ReplicaID(number), Since: uint64(m.Since), Address: addressOf(m.Machine),
			})
		}
	}
	return list
}

func realRequest(c memberrequests.Command) members.Request {
	r := members.Request{Action: members.ActionRemove, Node: int(c.Number)}
	r.Seen = &members.Seen{Version: uint64(c.Seen), Since: uint64(c.Since)}
	if c.Number == 0 {
		r.Action, r.Address, r.Seen.Since = members.ActionAdd, addressOf(c.Machine), math.MaxUint64
	}
	return r
}

// codeEnables reports whether the production code takes a step of Receive or Rebase.
func codeEnables(c memberrequests.Config, s *memberrequests.State, a memberrequests.Action) bool {
	command, present := s.Commands[a.Operator], realList(s, s.Version)
	r := realRequest(command)
	if a.Kind == memberrequests.Rebase {
		report, isSent := &members.Report{Version: present.Version}, false
		for _, m := range present.Members {
			report.Members = append(report.Members, members.Status{Node: int(m.Node), Since: m.Since})
		}
		_, err := r.Begin(report, func(again members.Request) (*members.Report, error) {
			isSent = again.Seen.Version == present.Version
			return report, nil
		})
		return command.Outdated && isSent && err == nil
	}
	var successor *members.List
	if a.Other == 1 && command.Seen < s.Version {
		successor = realList(s, command.Seen+1)
	}
	next, err := r.Decide(present, successor)
	return errors.Is(err, members.ErrOutdated) && !command.Outdated ||
		err == nil && next != present && int(s.Version) < c.MaxVersion
}

// compareAll returns the first difference in the state graph, and the number of comparisons.
func compareAll(bugs ...memberrequests.Bug) (difference string, compared int) {
	c := memberrequests.Config{OperatorCount: 2, MachineCount: 2, MaxVersion: 4, Bugs: bugs}
	seen := map[memberrequests.State]bool{}
	for queue := []memberrequests.State{{}}; len(queue) > 0; queue = queue[1:] {
		s := queue[0]
		for _, a := range c.Actions() {
			next, enabled := c.Step(s, a)
			if (a.Kind == memberrequests.Receive || a.Kind == memberrequests.Rebase) &&
				s.Commands[a.Operator] != (memberrequests.Command{}) {
				if compared++; codeEnables(c, &s, a) != enabled {
					return fmt.Sprintf("%v in %s", a, c.AppendCanonical(nil, s)), compared
				}
			}
			if enabled && !seen[next] {
				seen[next] = true
				queue = append(queue, next)
			}
		}
	}
	return "", compared
}

func TestTheCodeAnswersAsTheModelDoes(t *testing.T) {
	t.Parallel()
	difference, compared := compareAll()
	assert.Empty(t, difference)
	assert.Positive(t, compared)
}

func TestTheCodeDiffersFromEachMutant(t *testing.T) {
	t.Parallel()
	for _, bug := range memberrequests.Bugs() {
		difference, _ := compareAll(bug)
		assert.NotEmpty(t, difference, bug)
	}
}
