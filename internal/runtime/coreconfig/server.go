package coreconfig

import "github.com/viewstamp/viewstamp/impl/vsr"

// Server returns c with the server's choice of those options that change the protocol's steps. A
// server enables seals only once it knows that its cluster has their feature level.
func Server(c vsr.Config) vsr.Config {
	c.EarlyPrepare, c.CommitFromPrepare = true, true
	c.AcknowledgeOutOfOrder, c.DeferSeals = false, true
	return c
}
