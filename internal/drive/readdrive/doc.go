// Package readdrive is the model-based test of linearizable reads. Its tests drive production
// cores (impl/vsr) along paths of internal/models/reads, and compare the two after every step.
//
// A core must answer a read exactly when the model can, from the same op, and must refuse it
// exactly when the model gives it up. After each step the driver also asks every replica that is in
// another view for a confirmation, and repeats all earlier confirmations. None of these may count.
//
// The paths are those that the core can take: it answers a read as soon as it may, and it starts
// the round of a second read when that of the first has ended. Reads that a backup answers by
// asking for an index (Asking) are the broker's, and are not compared.
package readdrive
