// Package memberlist keeps the newest member list that a node has heard of (R30).
//
// An epoch is a range of views with one list of voters. A replica may vote in an epoch as soon as
// its node knows that list. Suppose that all nodes then forgot the list in a crash. They could
// learn it again only by executing the log that has it, but no group could start a view without it.
// A [Store] therefore makes each list durable before the node can see it.
//
// The list is stored in two files with equal contents, members.a and members.b, next to the files
// of package roster. A founder (one of the cluster's first members) has neither until the cluster
// has an identity (R31) or its members change. Numbers are little-endian:
//
//	offset  bytes
//	     0     16  checksum of the rest
//	    16      4  "VSML"
//	    20      4  version of the format: 3 with a name or a reader; else 2 with an identity; else 1
//	    24      8  the version of the list that added this node
//	    32         the list, as JSON
package memberlist
