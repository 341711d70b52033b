package statuscmd

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/broker/node"
	"github.com/viewstamp/viewstamp/internal/members"
)

func TestTheMembersAreShownAsTheMajoritySeesThem(t *testing.T) {
	t.Parallel()
	var answers []answer
	for self := range 3 { // Node 0 is cut off.
		report := &members.Report{Node: self}
		for other := range 3 {
			reachable := (self == 0) == (other == 0)
			report.Members = append(report.Members, members.Status{Node: other, Reachable: reachable})
		}
		answers = append(answers, answer{Status: &node.Status{Members: report}})
	}
	var text strings.Builder
	showMembers(&cli.Env{Stdout: &text}, answers)
	assert.Contains(t, text.String(), "node 1 reaches only 2 of the 3 voters")
}
