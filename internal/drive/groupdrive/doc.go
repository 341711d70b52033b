// Package groupdrive is a model-based test of consumer groups. A [Group] drives the
// production metadata state machine behind its client table (internal/runtime/statemachine.Sessions
// over internal/broker/metadata) along walks of internal/models/consumergroups. It reports a
// difference as a [drive.Mismatch]. [Maker] selects the state machine, so that a mutant can serve
// as a negative control.
//
// Each replica of the model has a production state machine. The model's Execute executes the same
// message at the same op, a checkpoint takes a snapshot, and a restart restores it. After every
// step, at every replica:
//
//   - each client has the model's session;
//   - each member has the model's partitions and generation, and a non-member is refused;
//   - replicas at the same op have the same checksum.
//
// The number of partitions never changes here. In the model any message may change it, but the
// production code needs a request of its own.
package groupdrive
