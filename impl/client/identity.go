package client

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// A mistyped address may lead to a node of another cluster with the same password, which would then
// acknowledge the client's messages. So each reply to a login names its cluster, and the client
// uses the nodes of one cluster only (R31).
//
// A cluster that is restored from a backup has another identity at the same addresses. The client
// can switch to the new identity once none of the nodes that it knows reports the old one.
// hasReplaced has the full conditions.

// errOtherCluster ends a connection before the client has sent a request on it.
var errOtherCluster = errors.New("it is a node of another cluster; check the addresses of the " +
	"client, and those that 'viewstamp member list' shows")

// identifyLimit is how long a node may take to name its cluster.
const identifyLimit = time.Second

// clusterIdentity records which cluster a client uses. Any goroutine may call its methods.
type clusterIdentity struct {
	mu sync.Mutex
	// id is zero until a node has named its cluster. Apache Iggy names none.
	id wire.ClusterID
	// confirmed has the addresses at which a login has shown that identity.
	confirmed []string
}

func (c *clusterIdentity) get() wire.ClusterID {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.id
}

// hasChanged reports whether two identities of a cluster are both known and differ. Zero means
// unknown.
func hasChanged[T comparable](before, now T) bool {
	var unknown T
	return before != now && before != unknown && now != unknown
}

// checkIdentity returns an error if the reply to a login shows that the node at an address belongs
// to another cluster.
func (k *cluster) checkIdentity(ctx context.Context, address string, frame []byte) error {
	found, c := clusterIn(frame), &k.identity
	if found.IsZero() {
		return nil
	}
	c.mu.Lock()
	used, confirmed := c.id, slices.Clone(c.confirmed)
	c.mu.Unlock()
	if !used.IsZero() && found != used && !k.hasReplaced(ctx, found, used, address, confirmed) {
		k.selector.NoteFailure(address) // It answers pings, so the selector would not notice.
		return errOtherCluster
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.id != found && c.id != used {
		return errOtherCluster // Another connection has decided meanwhile.
	} else if c.id != found {
		c.id, c.confirmed = found, nil
	}
	if !slices.Contains(c.confirmed, address) {
		c.confirmed = append(c.confirmed, address)
	}
	return nil
}

// hasReplaced reports whether a new cluster has replaced the one that the client has used so far.
// found is the new identity, which the node at address has reported. used is the old identity, and
// confirmed lists the addresses that once reported it. The first condition is that no known node
// still reports the old identity. The old cluster could also be merely down, so there is a second
// condition. The new cluster must answer at an address where the old one once did, or at a majority
// of the configured addresses.
func (k *cluster) hasReplaced(
	ctx context.Context, found, used wire.ClusterID, address string, confirmed []string,
) bool {
	known := slices.Concat(k.Addresses, confirmed, k.rosterAddresses())
	slices.Sort(known)
	known = slices.Compact(known)

	ctx, cancel := context.WithTimeout(ctx, k.selector.Stretched(identifyLimit))
	defer cancel()
	ids := make([]wire.ClusterID, len(known))
	var asking sync.WaitGroup
	for i, other := range known {
		asking.Go(func() {
			if ids[i] = k.identify(ctx, other); ids[i] == used {
				cancel()
			}
		})
	}
	asking.Wait()

	ownAddresses := 0
	for i, id := range ids {
		if id == found && slices.Contains(k.Addresses, known[i]) {
			ownAddresses++
		}
	}
	return !slices.Contains(ids, used) &&
		(slices.Contains(confirmed, address) || 2*ownAddresses > len(k.Addresses))
}

// rosterAddresses returns the addresses of the last list of nodes that the cluster has sent.
func (k *cluster) rosterAddresses() (all []string) {
	for key := range k.roster.Range {
		address, _ := key.(string)
		all = append(all, address)
	}
	return all
}

// identify returns the cluster of the node at an address, or zero if it names none in time.
func (k *cluster) identify(ctx context.Context, address string) wire.ClusterID {
	reply := k.pingOnce(ctx, address, wire.ClientID(random128()), []byte(members.IdentityPing))
	if reply == nil {
		return wire.ClusterID{}
	}
	return reply.Cluster
}

// pingOnce sends a ping on a new connection. It returns the reply, or nil if none comes before the
// context ends.
func (k *cluster) pingOnce(
	ctx context.Context, address string, client wire.ClientID, body []byte,
) *wire.Reply {
	conn, err := k.dial(ctx, address)
	if err != nil {
		return nil
	}
	defer func() { _ = conn.Close() }()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	_, _ = conn.Write(wire.AppendClientRequest(nil, &wire.Request{ // If it fails, so does the read.
		Client: client, Operation: wire.OperationNonReplicated, Code: uint32(protocol.CodePing),
		Body: body,
	}))
	frame, err := readFrame(conn)
	if err != nil {
		return nil
	}
	from, _ := wire.DecodeFromNode(frame) // An invalid frame has no reply.
	return from.Reply
}

func clusterIn(frame []byte) wire.ClusterID {
	from, err := wire.DecodeFromNode(frame)
	if err != nil || from.Reply == nil {
		return wire.ClusterID{}
	}
	return from.Reply.Cluster
}
