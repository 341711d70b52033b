// Package states checks the states that an implementation of Viewstamped Replication reports, one
// after each handler, against the protocol of the paper (spec/Paper.tla). It serves both
// 'viewstamp test' and 'viewstamp trace conform' on the format viewstamp.states.
//
// A [Checker] makes two separate judgements.
//
//   - Safety (safety.go): what clients rely on. No correct protocol breaks these rules.
//   - Conformance (conform.go): each change of state must be one that the spec allows.
//
// No action names are given, so the checker infers the step from the change of state. It does not
// search the spec's state space. It keeps the history that the guards of the spec read (the log of
// each view, the votes, the acknowledgements) and evaluates each guard in its weakest safe form.
// It therefore accepts every behaviour of the spec, and variations such as batching. The tests of
// internal/models/paper compare the two: the checker accepts walks of the model and rejects the
// counterexample of each mutant.
//
// A state may also report hollow ops and an untrusted log. The rules for commits (disk.go) and for
// votes (votes.go) are then those of spec/Core.tla, under its policy "persisted".
//
// A replica owes what it has told others (promises.go). A message whose kind is not a name from the
// paper may be any promise, but sending it breaks no rule.
package states
