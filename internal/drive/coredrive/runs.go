package coredrive

import (
	"strings"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/judge/corerun"
)

// requiredCases has the cases of Core that the hosts must take in a correct run. Without them, the
// easiest behaviour of a run with faults is the one in which no fault destroys anything. Each case
// of the merge is here.
var requiredCases = map[string][]string{
	"five_nack":               {"Merge/open", "Merge/again", "Merge/nacked"},
	"five_shrink":             {"Merge/opening"},
	"power_fails":             {"Merge/all_voters", "Merge/loss"},
	"merge_detached":          {"Merge/detached"},
	"merge_untrusted_commits": {"Merge/untrusted_commits"},
	"merge_leftover_body":     {"Merge/nacked"},
	"merge_for_abstainer":     {"Merge/last_resort_abstention"},
	"merge_last_resort":       {"Merge/last_resort_replicated"},
	"merge_lost_commit":       {"Restart/detached", "Merge/loss"},
}

// excludedCase has the case that a run must not take, because it would make a required case
// unnecessary. A detached prepare gives a merge the same op as an untrusted vote that commits it.
var excludedCase = map[string]string{"merge_untrusted_commits": "Restart/detached"}

// defectNoSeal is the defect of hosts that are never told to seal.
const defectNoSeal = "vote_without_seal"

// DefectOf returns the name of the core's built-in defect for the mutant of a run, or "".
func DefectOf(run *corerun.Run) string {
	name := strings.TrimPrefix(run.Mutant, "core_")
	if name == "any_checkpoint" {
		name = "loose"
	}
	if _, err := vsr.ParseDefect(name); err != nil && name != defectNoSeal {
		return ""
	}
	return name
}

// obstacle is why the hosts cannot follow a run.
type obstacle struct {
	// step is the number of the first step that they do not take.
	step int
	// reason says why they never would.
	reason string
}

// onlyNodesRecall is the obstacle of each run with an old copy.
const onlyNodesRecall = "only a whole node asks for the views of its peers; 'sim nodes' puts " +
	"back old copies"

// obstacles lists the runs that take a step which Core allows and the code never takes. The cores
// must still follow such a run up to that step.
var obstacles = map[string]obstacle{
	"wiped_rejoins_ended": {28, "a primary leaves its epoch as it commits the change of voters, " +
		"and answers no probe afterwards"},
	"copy_asks_too_few": {17, onlyNodesRecall},
	"copies_outvote":    {14, onlyNodesRecall},
	"disks_fill": {13, "a host drops an append only if it blocks a change of view or a repair; " +
		"see disks_fill_on_cores"},
	"grows_and_shrinks": {27, "a primary executes the earlier ops before it leaves its epoch; see " +
		"grows_and_shrinks_on_cores"},
}
