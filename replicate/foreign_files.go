package replicate

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/viewstamp/viewstamp/impl/datadir"
)

// A node refuses to start on a directory that has other files than its own. Whatever could put one
// there is therefore refused at once, and not at the next start, which may be months later.

// refuseMachineFiles refuses a data directory in which a machine's constructor has left files.
func refuseMachineFiles(directory string) error {
	if err := datadir.Check(directory, os.O_RDONLY); err != nil {
		return fmt.Errorf("%w: keep the machine's files outside of Config.Dir", err)
	}
	return nil
}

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
			return fmt.Errorf("%s is in the data directory %s, whose node would not start again: choose "+
				"a file outside of it", file, at)
		}
	}
	return nil
}
