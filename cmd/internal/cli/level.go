package cli

import "fmt"

// SafeLevel is the feature level from which a cluster survives any number of replaced disks.
const SafeLevel = 5

// LevelRisk says what a cluster below [SafeLevel] risks, and what to do.
const LevelRisk = "two replaced disks can lose an acknowledged write, and a consumer's commit " +
	"can skip messages after a power loss; upgrade all nodes and run 'viewstamp level --enable 7', " +
	"and until then replace a disk only while all other nodes are ready"

// sharesLevel is the feature level from which a size limit leaves each partition its share.
const sharesLevel = 7

// LevelWarning returns the warning for a cluster at a feature level, or "" if it needs none.
func LevelWarning(level uint8) string {
	at := fmt.Sprintf("the cluster is at feature level %d", level)
	sizeRisk := fmt.Sprintf("below level %d, a size limit (max_topic_size) can delete nearly all "+
		"messages of a partition", sharesLevel)
	switch {
	case level < SafeLevel:
		return fmt.Sprintf("%s: below level %d, %s; %s", at, SafeLevel, LevelRisk, sizeRisk)
	case level < sharesLevel:
		return fmt.Sprintf("%s: %s; upgrade all nodes and run 'viewstamp level --enable %d'", at,
			sizeRisk, sharesLevel)
	}
	return ""
}
