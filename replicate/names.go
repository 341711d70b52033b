package replicate

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// Format and Restore store the names in Config.Peers with the member list. From then on that list
// is their only source, and Open merely checks that Config.Peers does not contradict it.

// splitPeers leaves only the addresses in c.Peers, and returns the names. A peer without a name has
// an empty one. The caller's slice stays unchanged.
func (c *Config) splitPeers() (names []string, err error) {
	addresses := make([]string, len(c.Peers))
	for i, peer := range c.Peers {
		name, address, err := members.SplitName(peer)
		if err != nil {
			return nil, fmt.Errorf("Config.Peers[%d]: %w", i, err)
		}
		if first := slices.Index(names, name); name != "" && first >= 0 {
			return nil, fmt.Errorf("Config.Peers[%d] and [%d] both have the name %q, expected a name "+
				"for each node", first, i, name)
		}
		names, addresses[i] = append(names, name), address
	}
	c.Peers = addresses
	return names, nil
}

// firstList returns the member list of a new cluster, with the result of splitPeers as its names.
func (c *Config) firstList(names []string) *members.List {
	list := members.Founders(c.identity().Cluster, c.founders())
	for i, name := range names {
		list.Members[i].Name = name
	}
	return list
}

// checkNames refuses a result of splitPeers that contradicts the stored member list. It skips the
// nodes that have left the cluster.
func checkNames(names []string, list *members.List) error {
	for i, name := range names {
		node := wire.ReplicaID(i)
		switch stored := list.NameOf(node); {
		case name == "" || name == stored || !list.Has(node, 0):
		case stored == "":
			return fmt.Errorf("Config.Peers[%d] has the name %q, but node %[1]d has no name; remove the "+
				"name, and give it to the running node with AddMember", i, name)
		default:
			return fmt.Errorf("Config.Peers[%d] has the name %q, but node %[1]d has the name %[3]q; list "+
				"the nodes in the order of Format, and with the same names", i, name, stored)
		}
	}
	return nil
}
