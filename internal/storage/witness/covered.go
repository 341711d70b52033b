package witness

import (
	"errors"
	"fmt"
	"path"

	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// A cluster stops if each voter has lost its oldest WAL file, because the files that remain do not
// show whether it had an acknowledged op. A clean shutdown takes checkpoints, after which the old
// files usually have none. The shutdown records that, so that their loss does not stop the cluster.

const coveredMagic = "VSC1"

// CoveredPath is the file that records the last batch up to which checkpoints cover all ops.
// Releases up to 0.12.0 remove it at each boot.
var CoveredPath = path.Join(datadir.Incoming(0), "wal-covered")

// RecordCovered durably records that checkpoints cover all ops up to a batch. A full disk is no
// error, because an older record is still true.
func RecordCovered(disk storage.Disk, batch wal.Sequence) error {
	err := storage.ReplaceFile(disk, CoveredPath, wal.EncodeSequence(coveredMagic, batch))
	if err != nil && !errors.Is(err, storage.ErrFull) {
		return fmt.Errorf("record what the checkpoints cover: %w", err)
	}
	return nil
}

// Owns reports whether a path is one of this package's files.
func Owns(name string) bool {
	return name == Path || name == BeginningPath || name == UnrepairedPath || name == CoveredPath
}
