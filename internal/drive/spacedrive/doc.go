// Package spacedrive is the model-based test of WAL space. Its tests drive the production log
// (internal/storage/wal) along paths of internal/models/logspace, and compare the two after every
// step.
//
// Each record is one batch of a fixed size, so a file holds exactly as many records as in the
// model. The log must accept and refuse the same records, release and move the same files, keep the
// same ops, and need the same checkpoints and state records of each group.
//
// The driver plays the host, as the model describes it. The host's own timing of checkpoints
// (internal/runtime/replica) is not compared. Neither is Boot: a real boot writes a batch of
// another size.
package spacedrive
