package cli

import "fmt"

// SafeLevel is the feature level from which a cluster survives any number of replaced disks.
const SafeLevel = 5

// LevelRisk says what a cluster below [SafeLevel] risks, and what to do.
const LevelRisk = "two replaced disks can lose an acknowledged write, and a consumer's commit " +
	"can skip messages after a power loss; upgrade all nodes and run 'viewstamp level --enable 5', " +
	"and until then replace a disk only while all other nodes are ready"

// LevelWarning returns the warning for a cluster at a feature level, or "" if it needs none.
func LevelWarning(level uint8) string {
	if level >= SafeLevel {
		return ""
	}
	return fmt.Sprintf("the cluster is at feature level %d: below level %d, %s", level, SafeLevel,
		LevelRisk)
}
