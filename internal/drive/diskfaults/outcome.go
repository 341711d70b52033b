package diskfaults

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/judge/diskimage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
)

// Outcome is how a case has ended.
type Outcome string

// The outcomes of a node that boots and catches up.
const (
	Trusted   Outcome = "boots with trusted logs"
	Untrusted Outcome = "boots with an untrusted log"
)

// The outcomes of a node that refuses to boot. Its operator then replaces the directory.
const (
	// NoDirectory: an empty directory is never taken for that of a new cluster (R16).
	NoDirectory Outcome = "refused: the directory is empty"
	// NoWAL: the node cannot tell what it has acknowledged, nor whether the files are only misplaced.
	NoWAL Outcome = "refused: no file of the WAL is left"
	// NoFirstSnapshot: the first group tells a node which groups and members there are, so the node
	// cannot run without that group's state.
	NoFirstSnapshot Outcome = "refused: the first group's snapshot is damaged"
	// NoStateFile: the same for the file with the state of a library's machine, and for the file that
	// ties a machine on disk to its directory.
	NoStateFile Outcome = "refused: a state file of the library is damaged"
)

// OlderDirectory is the only single fault that can go unnoticed, and lose acknowledged writes. An
// older copy of the whole directory is consistent in itself.
const OlderDirectory Outcome = "unnoticed: the whole directory is an older copy"

// Limit returns the anchor of the outcome's entry in docs/broker/limits.md, or "" if it is no
// limit.
func (o Outcome) Limit() string {
	switch o {
	case OlderDirectory:
		return "a-snapshot-is-restored-without-being-declared"
	case NoDirectory, NoWAL, NoFirstSnapshot, NoStateFile:
		return "when-a-node-cannot-start-or-repair-itself"
	case Trusted, Untrusted:
	}
	return ""
}

// isBeyondTheModel reports whether a fault is outside the fault model.
func isBeyondTheModel(f *fault) bool { return f.path == root && f.kind == putBack }

// outcomeOf judges a trial. before and after are the victim's directory around the fault.
func outcomeOf(t *trial, f *fault, before, after diskimage.Image) (Outcome, error) {
	switch {
	case t.failed() && isBeyondTheModel(f):
		return OlderDirectory, nil
	case t.failed():
		return "", t.failure
	case t.refusal() != nil:
		return excuseRefusal(t, f, before, after)
	case t.distrusts():
		return Untrusted, nil
	}
	return Trusted, nil
}

// excuseRefusal fails unless the fault has struck a file that no node can repair.
func excuseRefusal(t *trial, f *fault, before, after diskimage.Image) (Outcome, error) {
	struck := func(folder string) bool {
		return slices.ContainsFunc(before.Names(), func(name string) bool {
			return strings.HasPrefix(name, folder) && after.Differs(before, name)
		})
	}
	isLive := func(name string) bool { return path.Ext(name) == diskimage.ExtLive }
	switch {
	case f.kind == powerLost:
	case len(after) == 0:
		return NoDirectory, nil
	case !slices.ContainsFunc(after.Names(), isLive):
		return NoWAL, nil
	case struck(datadir.Snapshots(0)):
		return NoFirstSnapshot, nil
	case struck(datadir.Segments(0)):
		return NoStateFile, nil
	}
	return "", fmt.Errorf("the node stops, although it should repair this: %w", t.refusal())
}
