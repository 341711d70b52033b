package client

import (
	"sync"

	"github.com/viewstamp/viewstamp/internal/broker/selector"
)

// cluster is what the connections of one client share.
type cluster struct {
	// Options are those of the caller, with their defaults.
	Options
	// dial opens a connection, with TLS if the options have it.
	dial dialFunc
	// selector decides when a request moves to another node, and remembers which nodes to avoid.
	selector *selector.Selector
	// roster is the set of the nodes' addresses. Its values are unused.
	roster   sync.Map
	identity clusterIdentity
}

func newCluster(options Options, world selector.Environment) (*cluster, error) {
	if err := options.withDefaults(); err != nil {
		return nil, err
	}
	k := &cluster{
		Options: options, dial: options.Dial,
		selector: selector.New(world, max(options.Silence/10, selector.ProbeDelay)),
	}
	if k.dial == nil {
		k.dial = k.dialTCP
	}
	if k.TLS != nil {
		k.dial = withTLS(k.dial, k.TLS, max(dialLimit, k.Silence))
	}
	return k, nil
}
