package replicate

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/viewstamp/viewstamp/internal/storage/datadir"
)

// A data directory is emptied when its node must join again, and a backup in it would be lost then.

// refuseInDataDirectory refuses a new file below the data directory of any node.
func refuseInDataDirectory(file string) error {
	parent, _ := filepath.Split(file) // Cleaning it would resolve ".." before a link.
	at, err := filepath.EvalSymlinks(parent + ".")
	if err == nil {
		at, err = filepath.Abs(at)
	}
	if err != nil {
		return nil // Creating the file reports it.
	}
	for below := ""; at != below; below, at = at, filepath.Dir(at) {
		if filepath.Base(at) == datadir.LostFound {
			break // A node ignores what is in there.
		}
		if _, err := os.Lstat(filepath.Join(at, "superblock.a")); err == nil {
			return fmt.Errorf("%s is in the data directory %s, which belongs to its node: choose "+
				"a file outside of it", file, at)
		}
	}
	return nil
}
