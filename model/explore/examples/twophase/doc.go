// Package twophase is an example model for package explore: two-phase commit, in which all
// participants commit a transaction or none does. Pass the model to [explore.Check].
//
// Each participant either prepares and tells the coordinator, or aborts. The coordinator commits
// when all participants have prepared, and may abort until then. It announces its decision, and
// each participant follows it. Messages may be delayed for any time.
//
// # Invariants
//
//   - Consistent: no participant aborts a transaction that another commits. The model's one mutant,
//     a coordinator that commits without waiting for one participant, violates it.
package twophase
