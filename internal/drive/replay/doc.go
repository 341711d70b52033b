// Package replay is a model-based test of the production core: it drives replicas
// along a trace of the model. Each action becomes deliveries, finished writes, executions, restarts
// and ticks on a [sim.Cluster]. After each step, the projection of every replica must equal the
// model's. The driver only chooses among pending events, as a network or a disk would.
//
// The replicas must follow a trace of the correct model to its end. They must not follow a mutant's
// counterexample: the core must refuse the step at which the mutant broke its rule. If the mutant
// only prevents progress (NoStall), every step is legal. The replicas then run freely after the
// last step, and must catch up.
package replay
