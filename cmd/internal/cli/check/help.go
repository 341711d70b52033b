package check

import "github.com/viewstamp/viewstamp/cmd/internal/cli"

// checkHelp is the text of "viewstamp check --help" above the flags.
var checkHelp = cli.Long(
	`Model check the TLA+ specifications with the Go models, with TLC, or with both.

A cfg is a named configuration: a module, its bounds and its properties. A mutant is a
deliberate defect that a property must catch. A check passes if it finds what the manifest
records: the number of states and the depth for a cfg without a mutant, or the violated
property and the length of the counterexample for a cfg with one. A "goal" in the report is
a reachability property: a situation that the search must reach at least once.

Choose what to check:
  --list           show the names of all cfgs and mutants
  --cfg NAME       one cfg; --set overrides its constants
  --cfg FILE       a TLC cfg file of your own
  --spec DIR       the modules in a folder, with TLC; 'viewstamp spec export DIR' writes one
  --bug NAME       one spec mutant, with its counterexample explained step by step
  --mutants        every spec mutant
  --all            every cfg of --tier
  --graphs         that Go and TLC produce the same state graph
  --golden         that Go produces the state graphs recorded in the golden files
  --core           the production protocol code, through all interleavings
  --code-mutants   mutation testing of the production code (needs the source tree)

The specifications are embedded in the program, and the report names them. If ./spec holds
different files, check warns that it does not read them without --spec.

With your own bounds, cfg or modules, a check passes if every property holds. --simulate walks
randomly where a complete search is too large; it is undecided unless it finds a violation.
--replay follows a counterexample that --itf has written. --library adds modules that yours
import, such as CommunityModules or TLAPS. After a violation, TLC searches for a short time
for violations of the other properties; --keep-going lifts that limit.

TLC's word is not enough for a pass of your own modules. The search must have ended with an empty
queue, and each keyword and operator that it used must be known to be sound for the properties.
Anything else is undecided, with the reason. A relative path in a module starts at DIR.
A counterexample has each step's action, arguments and changes, and the false part of the
property. --html and --mermaid draw it, with a lane for each process and arrows for messages.
The report names each action that was never taken. At --time, it has the states, the depth and
the queue so far. For a folder without a cfg, check prints one to start from.

--shard splits --all over many machines. --serve and --worker split one search, in TLC's
distributed mode. That mode needs a JDK and has no authentication. It refuses temporal and
action properties, and action constraints.

--memory and --time bound a search. --save stores an unfinished search and --resume continues
it, with the same final counts as an uninterrupted one. A file name of - means standard
output (input for --resume); the report then goes to standard error.`,
	"viewstamp check --cfg ci-111",
	"viewstamp check --cfg ci-110 --engine both",
	"viewstamp check --cfg ci-110 --set MaxCrash=1",
	"viewstamp check --cfg ci-111 --set MaxRequest=5 --set MaxView=4 --simulate",
	"viewstamp check --spec myspec --cfg ci-110",
	"viewstamp check --bug no_nonce",
	"viewstamp check --bug no_nonce --itf - > counterexample.itf.json",
	"viewstamp check --cfg ci-111 --bug no_nonce       # fails: this cfg expects no violation",
	"viewstamp check --cfg journal-views --memory 2GiB --time 8h --save x.search",
	"viewstamp check --cfg journal-views --resume x.search --save x.search",
	"viewstamp check --all --tier nightly --engine both",
	"viewstamp check --core --cfg core-111",
	"viewstamp check --code-mutants --name wal_sync_skipped",
	"viewstamp check --code-mutants --by-swarm --rate --name vsr_stall_is_pipeline",
	"viewstamp check --graphs --cfg ci-110")
