package nodes

import (
	"bytes"
	"slices"

	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

// superblockReader reads a superblock for each message of a view change. It compares the files'
// bytes at each call, and decodes them only if they have changed.
type superblockReader struct {
	// outcome is the last result, or nil.
	outcome superblock.Outcome
	// files are those that it was decoded from.
	files []fileCopy
}

// fileCopy is the content of a file, which is empty if the file is missing.
type fileCopy struct {
	name    string
	content []byte
}

func (r *superblockReader) read(disk *memdisk.Disk) (_ superblock.Outcome, err error) {
	changed := func(f fileCopy) bool { return !bytes.Equal(f.content, disk.Contents(f.name, false)) }
	if r.outcome == nil || slices.ContainsFunc(r.files, changed) {
		copying := &copyingDisk{Disk: disk}
		r.outcome, err = superblock.Read(copying, datadir.Superblock, datadir.Log)
		r.files = copying.opened
	}
	return r.outcome, err
}

// copyingDisk keeps a copy of each file that is opened.
type copyingDisk struct {
	*memdisk.Disk
	opened []fileCopy
}

// Open implements storage.Disk.
func (d *copyingDisk) Open(name string) (storage.File, error) {
	d.opened = append(d.opened, fileCopy{name, slices.Clone(d.Contents(name, false))})
	return d.Disk.Open(name)
}
