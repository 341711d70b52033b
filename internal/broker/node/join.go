package node

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"strings"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/runtime/process"
)

// A node that joins a running cluster cannot know its number in advance. It gets the number and the
// cluster's name from a member, and finds both in its data directory at each later start. This file
// also determines the identity and the addresses of any node, whether it has joined or was one of
// the first members.

func (c *Config) joinAddresses() []string {
	return strings.FieldsFunc(c.Cluster.Join, func(r rune) bool { return r == ',' || r == ' ' })
}

func (c *Config) checkJoin() error {
	if members.CheckAddress(c.Cluster.Address) != nil {
		return invalidKey("cluster.address", c.Cluster.Address, "this node's mesh address, as HOST:PORT")
	}
	const expected = "the mesh addresses of some members, as HOST:PORT,HOST:PORT"
	if len(c.joinAddresses()) == 0 {
		return invalidKey("cluster.join", "", expected)
	}
	for _, address := range c.joinAddresses() {
		if members.CheckAddress(address) != nil {
			return invalidKey("cluster.join", address, expected)
		}
	}
	return nil
}

// Join prepares the data directory of a node whose configuration has cluster.join. If the directory
// is missing or empty, Join waits until the cluster has a member with this node's address, and
// formats the directory for it. Otherwise it changes nothing. Call [Start] next.
//
// Errors: the context ends; the cluster refuses the key; the directory is that of another member;
// those of [process.Format].
func Join(ctx context.Context, config Config, log *slog.Logger) error {
	if config.Cluster.Join == "" {
		return nil
	}
	if err := config.checkClearClients(config.clientAddress()); err != nil {
		return err
	}
	joining, err := config.joining(log)
	if err != nil {
		return err
	}
	if formatted, err := config.checkPlace(ctx, joining); err != nil || formatted {
		return err
	}
	list, err := process.AwaitMembership(ctx, joining)
	if err != nil {
		return fmt.Errorf("join the cluster: %w; check cluster.join, cluster.key and cluster.name", err)
	}
	own := list.At(config.Cluster.Address)
	if err := config.checkClearClients(cmp.Or(config.Listen.Client, own.Client)); err != nil {
		return err
	}
	log.Info("joining the cluster", "cluster", list.Cluster, "replica", own.Node)
	return process.FormatMember(config.DataDir, list, config.Cluster.Address)
}

func (c *Config) checkPlace(ctx context.Context, j process.Joining) (formatted bool, err error) {
	_, formatted, err = process.Identify(c.DataDir)
	if err == nil && formatted {
		err = j.CheckPlace(ctx, c.DataDir)
	}
	if err != nil {
		return false, fmt.Errorf("data_dir: %w", err)
	}
	return formatted, nil
}

// joining returns the settings with which this node asks the nodes in cluster.join for the member
// list.
func (c *Config) joining(log *slog.Logger) (j process.Joining, err error) {
	j = process.Joining{Own: c.Cluster.Address, Via: c.joinAddresses(), Log: log}
	if c.Cluster.Name != "" {
		j.Mesh.Cluster = wire.ClusterIDOf(c.Cluster.Name)
	}
	j.Mesh.Key, j.Mesh.AcceptedKey, err = c.keys()
	if err != nil {
		return j, err
	}
	var files certificates
	_, err = files.open("mesh", c.Mesh.TLS)
	j.Mesh.ClientTLS = files.config()
	return j, err
}

// identity returns what the data directory must have been formatted with.
func (c *Config) identity() (groups.Identity, error) {
	if c.Cluster.Join == "" {
		return groups.Identity{
			Cluster: c.Cluster.Name, Replica: c.Cluster.Replica, Replicas: len(c.Replicas),
		}, nil
	}
	id, formatted, err := process.Identify(c.DataDir)
	id.Cluster = cmp.Or(c.Cluster.Name, id.Cluster)
	switch {
	case err != nil:
		return id, fmt.Errorf("data_dir: %w", err)
	case !formatted:
		return id, fmt.Errorf("data_dir: %s is not formatted: the node must join first", c.DataDir)
	case id.Cluster == "":
		return id, invalidKey("cluster.name", "", "the name that data_dir was formatted with; a new "+
			"node needs an empty data_dir instead")
	}
	return id, nil
}

func (c *Config) founders() (all []members.Address) {
	for _, r := range c.Replicas {
		all = append(all, members.Address(r))
	}
	return all
}

// ownAddress returns the addresses at which the node listens by default. The configuration takes
// precedence over the member list, so that a node can move to a new address before the list is
// updated. The node warns if the two differ. A node that has joined has no configured client
// address, and takes it from the list.
func (n *Node) ownAddress() members.Address {
	c, listed := &n.config, n.listedAddress()
	own := members.Address{Mesh: c.Cluster.Address, Client: listed.Client}
	if c.Cluster.Join == "" {
		own = members.Address(c.Replicas[n.replica])
	}
	if listed.Mesh != own.Mesh {
		n.log.Warn("the member list has another address for this node; correct the configuration, "+
			"or run 'viewstamp member address'", "listed", listed.Mesh, "configured", own.Mesh)
	}
	return own
}

// listedAddress returns this node's addresses in the member list. They may have changed while the
// node was down, so a node with cluster.join asks the members named there. Without that key, or if
// no member answers, it uses the stored list.
func (n *Node) listedAddress() members.Address {
	stored := n.process.Members()
	own := stored.Member(n.replica)
	if n.config.Cluster.Join == "" {
		return own.Address
	}
	joining, err := n.config.joining(n.log)
	if err != nil { // Opening the mesh reports it.
		return own.Address
	}
	ctx, cancel := context.WithTimeout(context.Background(), process.ListTimeout)
	defer cancel()
	if list := joining.NewerList(ctx, stored); list.Has(own.Node, own.Since) {
		own = list.Member(own.Node)
	}
	return own.Address
}
