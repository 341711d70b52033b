package diskfaults

import (
	"errors"
	"path"
	"slices"

	"github.com/viewstamp/viewstamp/internal/judge/diskeval"
	"github.com/viewstamp/viewstamp/internal/judge/diskimage"
)

// A group stops if each voter has proof that its WAL has lost synced writes (R15). Disk and Core
// know only whether a log is trusted, so the sweep judges that proof itself. A proof that is missed
// lets a group go on without acknowledged writes. A false one stops a group after a power loss.

var (
	errNoProof    = errors.New("a WAL file with a synced batch is gone, but the boot has no proof")
	errFalseProof = errors.New("the boot takes a crash for the loss of synced writes")
)

// hasProof reports whether the running victim has booted with proof of lost writes.
func (t *trial) hasProof() bool { return t.nodes[victim].boot.storage.Report().LostWrites }

// checkProof judges whether a boot has found proof of lost writes. disk is what the fault has left.
// The boot may have a proof or none after corruption, which can look like a lost end.
func checkProof(f *fault, disk *diskeval.Disk, hasProof bool) error {
	switch {
	case hasProof && (f.kind == killed || f.kind == powerLost):
		return errFalseProof
	case !hasProof && takesSyncedFile(f, disk):
		return errNoProof
	}
	return nil
}

// takesSyncedFile reports whether a fault deletes or empties a WAL file that has a synced batch.
func takesSyncedFile(f *fault, disk *diskeval.Disk) bool {
	if f.kind != deleted && f.kind != emptied || path.Ext(f.path) != diskimage.ExtLive {
		return false
	}
	synced := disk.Image.BatchIn(diskimage.WitnessPath)
	return slices.ContainsFunc(disk.Fates, func(b diskimage.Fate) bool {
		return b.File == f.path && b.Sequence <= synced
	})
}
