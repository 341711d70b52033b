// Package lockservice is an example model for package explore: a lock service with leases, and the
// storage that its clients write to. Pass the model to [explore.Check].
//
// The service grants the lock to one client at a time, with an increasing token. A lease may expire
// while its holder is paused. The holder does not notice, and writes when it resumes. With fencing,
// the storage refuses a token lower than one that it has seen.
//
// # Invariants
//
//   - NoStaleWrite: the last write that the storage accepted has the highest token of all accepted
//     writes. The model's one mutant, a storage without fencing, violates it.
package lockservice
