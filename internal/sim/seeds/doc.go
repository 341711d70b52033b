// Package seeds is test support for the simulators: it runs a range of seeds on all
// CPUs. [InOrder] yields the results in seed order, and [Sum] adds them up.
//
// # Invariants
//
//   - No result depends on the number of CPUs.
//   - No goroutine is left when the consumer is done.
//   - Each result is yielded once. After the context ends, no further seed starts.
package seeds
