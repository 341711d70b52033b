// Package sessiondrive is a model-based test of the client table. A [Group] drives
// internal/runtime/clienttable along walks of internal/models/sessions, and reports a difference as
// a [drive.Mismatch]. [Maker] selects the table, so that a mutant can serve as a negative control.
//
// Each replica of the model has a production table. The model's Execute executes the same message
// at the same op. Checkpoints, restarts and transfers take and restore snapshots. After every step,
// including the steps of clients, at every replica:
//
//   - the op, the capacity and the rows with all their replies equal the model's, slot by slot;
//   - every message ever sent gets the model's answer, and a reply has its exact bytes;
//   - an Execute had the model's effect: whether the request executed, and which sessions ended;
//   - replicas at the same op have byte-identical snapshots.
package sessiondrive
