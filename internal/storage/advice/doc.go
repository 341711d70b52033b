// Package advice has the remedies that the errors of several packages share.
//
// Suppose that node 0 has the only copy of an acknowledged write, and refuses to start because one
// of its files is damaged. No node can know that the others lack the write. An operator who is told
// to erase that directory would destroy it. So each advice to replace a data directory also says to
// keep the old one.
package advice
