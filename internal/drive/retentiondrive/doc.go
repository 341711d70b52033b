// Package retentiondrive is a model-based test of a partition's state machine. A [Group]
// drives internal/broker/partition along walks of internal/models/retention, and reports a
// difference as a [drive.Mismatch]. A [partition.Defect] can be enabled as a negative control.
//
// Each replica of the model has a production state machine, and replica 0 has a disk. The model's
// Execute executes the same op. Its steps for files, checkpoints and restarts become calls of
// Materialise, Persist, Referenced and Restore. After every step, at every replica:
//
//   - the start and next offsets, the number of segments, the generation of the last purge and each
//     consumer's stored offset equal the model's;
//   - a poll from any offset returns the messages that the model retains from there on;
//   - replicas at the same op have the same checksum.
//
// Every batch has one message. Deleting offsets and polling by time are not covered here.
package retentiondrive
