// Package cli holds what the commands of viewstamp share: the environment, exit statuses,
// reports, progress bars, common flags and argument checks.
//
// Each top-level command is a package below this one with a function
//
//	func Command(env *cli.Env) *cobra.Command
//
// which package rootcmd calls. A command writes only to the streams of its Env. The error that it
// returns decides the exit status: nil is 0, a VerdictError is the status of its verdict, and
// any other error is printed as one line and is 2.
//
// The tests of a command are in its package, and run it through package clitest.
//
// # Shards of a run
//
// Each item gives a command, what one of its shards gets, and what only the merge judges.
//
//   - verify, check --all: jobs of about equal estimated cost; check --all: every action and goal
//     is reached.
//   - check --spec DIR --all: consecutive cfgs.
//   - sim swarm, sim nodes: consecutive seeds; coverage, if the whole range is long enough to
//     require it.
//   - test: consecutive seeds; some run committed an op.
//   - lin check: consecutive files.
//
// Some details differ from a single run:
//
//   - There cannot be more shards than seeds or files. A shard of verify or check --all that gets
//     no job exits with 3, and the merge accepts its report.
//   - test stops soon after a failure, so the counts of a failing run depend on the split. Each
//     shard saves its failure on its own machine.
//   - A history that lin check cannot read is undecided in the merge, where one run exits with 2.
//   - The merge reports the time of the slowest shard, and none for single checks.
//
// The merge refuses a repeated shard, and shards that differ in N or in a field of the whole object
// of their JSON reports:
//
//   - command: the command line, without --shard, --json, --verbose, --save and --html.
//   - build: the SHA-256 of the executable, so all shards need the same platform.
//   - plan: a digest of all jobs of verify or check --all; verify has more jobs inside a source
//     tree.
//
// The merge also compares the hashes of TLA+ modules. It does not compare other inputs, such as
// histories or the program under test. An empty or truncated report gives exit status 2.
package cli
