package membercmd

import (
	"fmt"
	"net"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/members"
)

// The cluster chooses a node's number, and gives it to another node later. A script cannot rely on
// it, so the argument NODE may also be an address.

const expectedNode = "a node's number, mesh address or host, as 'viewstamp member list' shows it"

const noMember = "is no member, or has left already; expected " + expectedNode

// checkNode refuses arguments that are wrong for any cluster.
func checkNode(command *cobra.Command, args []string, action members.Action) error {
	if action == members.ActionAdd {
		return cli.None(command, args)
	}
	if err := cli.One(expectedNode)(command, args); err != nil {
		return err
	}
	if node, err := strconv.Atoi(args[0]); err == nil && (node < 0 || node >= members.NodesMax) {
		return cli.Usage(command, "NODE is %.40q, expected %s", args[0], expectedNode)
	}
	return nil
}

// findNode returns the number of the node that an argument names.
func findNode(report *members.Report, name string) (int, error) {
	node, err := strconv.Atoi(name)
	switch {
	case err == nil && report.Member(node) != nil:
		return node, nil
	case err == nil:
		return 0, fmt.Errorf("node %d %s", node, noMember)
	}
	var found []int
	for _, m := range report.Members {
		host, _, _ := net.SplitHostPort(m.Mesh) // The cluster has checked the address.
		withoutDomain, _, _ := strings.Cut(host, ".")
		if name == m.Mesh || name == host || name == withoutDomain {
			found = append(found, m.Node)
		}
	}
	if len(found) == 0 {
		return 0, fmt.Errorf("%.300q %s", name, noMember)
	}
	if len(found) > 1 {
		return 0, fmt.Errorf("%.300q names %d members, expected %s", name, len(found), expectedNode)
	}
	return found[0], nil
}
