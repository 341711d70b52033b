// Package verify defines the checks of "viewstamp verify" and the jobs that run
// them.
//
// [Plan] lists the sections at one of three sizes: [Quick], [Default] or [Full]. [Run] runs them
// and returns one [Check] for each result. The other commands use single jobs, such as [Swarm] or
// [Models.Go].
//
// To add a check, write a function that returns a [Job] and add it to a section in plan.go.
// Cfgs need no entry: the plan selects them from the manifest in package spec.
//
// # Invariants
//
//   - The package prints nothing and never ends the process.
//   - A check that could not run is skipped or undecided, never passed.
//   - A check that had no traces, seeds or histories to examine fails.
//   - Every layer has a negative control: an input or a defect that it must reject.
//
// # Sections
//
// A section that passes shows the following:
//
//   - manifest: every mutant has a cfg, and the golden files belong to the current modules.
//   - Go models: each clean cfg satisfies its properties, reaches its goals and has the manifest's
//     state count.
//   - Go model mutants: each spec mutant violates the expected property, with a counterexample of
//     the expected length.
//   - model coverage: some cfg takes each action, and some clean cfg reaches each goal (not in
//     quick, and for the frozen modules only in full).
//   - counterexample replay: real cores refuse each mutant's counterexample at the step that breaks
//     the rule.
//   - golden graphs: each Go state graph has the digest that TLC produced.
//   - golden adequacy: each spec mutant changes some golden graph (full only).
//   - invariant claims: each mutant that an invariant's comment names violates that invariant (full
//     only).
//   - core search: real cores refine the model in all interleavings within small bounds, and on
//     longer random walks.
//   - dead states: from each state of small scopes, each quorum of real cores answers a write and a
//     read alone; the search finds both known stalls.
//   - runs of Core: real hosts follow each correct run of CoreRuns.tla, refuse the bad step of
//     each mutant's counterexample, and pass the stored runs and some walks.
//   - trace replay: real cores follow traces generated from the model.
//   - trace validation: the model accepts recorded simulator runs and imported logs.
//   - negative controls: the checkers reject tampered traces and histories; each built-in defect of
//     the core is caught.
//   - core simulator: seeded runs of cores under faults keep all invariants.
//   - node simulator: seeded runs of whole nodes under network and disk faults keep all invariants.
//   - scenarios: each scripted scenario passes, and fails as expected with its mutant.
//   - linearizability: the checker gives the known verdict on generated histories and on
//     Porcupine's.
//   - storage faults: acknowledged data survives a fault or a crash at sampled storage operations.
//   - storage costs: a WAL batch costs one sync.
//   - client table model: the client table follows the Sessions model.
//   - TLC models: TLC finds the manifest's results for the clean cfgs.
//   - TLC graphs: TLC and the Go model produce the same labelled state graph.
//   - TLC trace validation: TLC and the Go validator accept the same traces and reject at the same
//     line.
//   - TLC mutants: TLC finds the manifest's violation for the spec mutants.
//   - text of Core: the TLA+ text allows each step of a few runs of whole nodes (not in quick).
//   - single faults: a whole node notices and repairs a sample of the faults of one file or sector.
//     With Java, its writes and boots are those of the TLA+ text of Disk (not in quick).
//   - proofs: Z3 checks every proof, and TLC confirms it on 2,000 states of each instance (full
//     only).
//   - code mutants: the named test catches a patch of the production code.
//
// Only the full set requires the simulators and the random walks of cores to reach every listed
// situation. It tries a fixed third of the code mutants, and the other sets try the four that
// reproduce the Iggy incidents. viewstamp check --code-mutants tries all.
//
// TLC runs share a few JVMs, which saves their start and warm-up. A check that does not pass there
// runs again in a JVM of its own, and that result is reported. If it then passes, it has the figure
// "reruns".
//
// # Shards
//
// In the JSON object, each check also names its "section". A check that sums up others, such as
// mutants/tlc, covers only the checks of its shard.
//
// Two pieces of work cannot be split, so they bound the time of the slowest shard: the Go models
// with their coverage check, and the cfg bug-longest_log in TLC.
//
// # Packages
//
//   - corpus: the seeds that together take every case of Core.
//   - mutants: breaks the production code on purpose, and requires that a check fails.
package verify
