package replicate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/process"
	"github.com/viewstamp/viewstamp/internal/runtime/system"
	"github.com/viewstamp/viewstamp/internal/runtime/transport"
)

// Join takes the place of [Format] for a node that joins a running cluster, or that has lost its
// disk. own is the node's address, and via has the addresses of one or more members. Join waits
// until the cluster has a member at own, and prepares the directory for it. Call [Open] next. An
// address may have the form NAME=HOST:PORT. Join gives no name, but refuses to take the place of a
// member whose name is not that in own.
//
// The configuration needs only Dir, Key or TLS, and Dial if the nodes have one.
//
// Without via, the node waits until a member dials it, which [Node.AddMember] causes. The members
// also dial the address of a lost disk. The node then replaces that disk, and has no vote until it
// has the log. This form needs Config.Cluster and Config.Key, and joins any running cluster that
// has both and lists own. It listens for 2.5 s first, and joins neither of two such clusters. Join
// binds Config.Listen or own while it waits. If the program has a Config.Listener, that must be
// bound already. Join does not close it, and one call of its Accept may outlive Join.
//
// Unlike Format, Join is safe at every start: it changes nothing if the directory is formatted. It
// refuses a formatted directory if own is another member's address, if the directory's member has
// another name, or if the nodes that answer are of another cluster. But Join only warns if that
// other cluster has the same name and fewer members, because such an answer may come from an
// original node of this cluster that has lost its disk. Give each installation a new cluster name,
// so that this exception cannot hide a mistake.
//
// With a formatted directory and without via, Join returns at once. With via, it waits a second for
// answers, or up to ten if none has come and a member has accepted the connection. So bind the port
// of a Config.Listener only after such a Join, or nodes that start together wait for each other.
//
// Errors: the context's error; a member in via refuses the key or the cluster's name; the listener
// cannot be bound, or is closed; the errors of [Format].
func Join(ctx context.Context, config Config, own string, via ...string) error {
	if err := join(ctx, &config, own, via); err != nil {
		return reword(fmt.Errorf("join: %w", err))
	}
	return nil
}

func join(ctx context.Context, c *Config, own string, via []string) error {
	switch {
	case c.Dir == "":
		return c.check()
	case len(via) == 0 && (c.Cluster == "" || len(c.Key) == 0):
		return errors.New("via is empty, expected the address of a member; to wait until a member " +
			"dials this node, set Config.Cluster and Config.Key")
	}
	name, own, err := splitAddress(own)
	if err != nil {
		return err
	}
	via = slices.Clone(via)
	for i := range via {
		if _, via[i], err = splitAddress(via[i]); err != nil {
			return err
		}
	}
	if err := c.checkConnections(); err != nil {
		return err
	}
	// The program's listener accepts only after Open, so asking it would end in a timeout.
	if i := slices.Index(via, own); c.Listener != nil && i >= 0 && len(via) > 1 {
		via = slices.Delete(via, i, i+1)
	}
	mesh := *c.mesh()
	if c.Cluster != "" {
		mesh.Cluster = wire.ClusterIDOf(clusterPrefix + c.Cluster)
	}
	log, stopLog := queueLog(cmp.Or(c.Log, slog.Default()))
	defer stopLog()
	joining := process.Joining{Mesh: mesh, Name: name, Own: own, Via: via, Log: log}
	if _, formatted, err := process.Identify(c.Dir); err != nil {
		return err
	} else if formatted {
		return joining.CheckPlace(ctx, c.Dir)
	}
	if err := process.CheckBlank(c.Dir); err != nil { // Fail before an operator adds the node.
		return err
	}
	list, err := awaitList(ctx, c, joining)
	if err != nil {
		return err
	}
	if !strings.HasPrefix(list.Cluster, clusterPrefix) {
		return fmt.Errorf("%q is a cluster of the message broker, expected one of this package",
			list.Cluster)
	}
	if listed := list.At(own).Name; name != "" && name != listed {
		return fmt.Errorf("own has the name %q, but the member at %s has the name %q; pass the same "+
			"NAME=HOST:PORT to Join and to the call that adds the node", name, own, listed)
	}
	return process.FormatMember(c.Dir, list, own)
}

// awaitList returns the member list of the cluster that has added the node.
func awaitList(ctx context.Context, c *Config, j process.Joining) (*members.List, error) {
	switch {
	case len(j.Via) > 0:
		return process.AwaitMembership(ctx, j)
	case c.Listener != nil:
		j.Mesh.Listener = transport.SuppliedListener(c.Listener)
		return process.AwaitCall(ctx, j)
	}
	listener, err := system.Listen(cmp.Or(c.Listen, j.Own))
	if err != nil {
		return nil, fmt.Errorf("%w: check own, or set Config.Listen", err)
	}
	defer func() { _ = listener.Close() }() // Open binds the port again.
	j.Mesh.Listener = listener
	return process.AwaitCall(ctx, j)
}

// splitAddress splits and checks a text of the form HOST:PORT or NAME=HOST:PORT.
func splitAddress(text string) (name, address string, err error) {
	name, address, err = members.SplitName(text)
	return name, address, cmp.Or(err, members.CheckAddress(address))
}
