// Package keys maps the key of a message to a partition of its topic.
//
// A node does that for a plain send by key. The Go client numbers its sends for each partition, so
// it must choose the partition before it sends. It asks a node for the topic's [Mapping], and both
// then use the same code.
package keys
