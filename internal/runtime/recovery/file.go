package recovery

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/viewstamp/viewstamp/internal/runtime/process"
)

// CreateFile gives a name to the temporary file that write has filled and synced. It replaces no
// file, also if one appears meanwhile.
func CreateFile(name string, write func(*os.File) error) error {
	if err := refuseExisting(name); err != nil {
		return err
	}
	file, err := os.CreateTemp(filepath.Dir(name), filepath.Base(name)+".partial-")
	if err != nil {
		return err
	}
	defer func() { _, _ = file.Close(), os.Remove(file.Name()) }() // A backup has its name by then.
	if err := write(file); err != nil {
		return err
	}
	if err := publish(file.Name(), name); err != nil {
		return err
	}
	return process.SyncParents(name)
}

// publish uses a link, because that fails if the name exists. Some file systems have no links, and
// get a rename directly after a second check.
func publish(temporary, name string) error {
	err := os.Link(temporary, name)
	if err == nil {
		return os.Remove(temporary)
	}
	if exists := refuseExisting(name); exists != nil {
		return exists
	} else if errors.Is(err, fs.ErrExist) {
		return err
	}
	return os.Rename(temporary, name)
}

func refuseExisting(name string) error {
	if _, err := os.Lstat(name); err == nil {
		return fmt.Errorf("%s exists: remove it, or choose another name", name)
	}
	return nil
}
