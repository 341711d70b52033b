package node

import (
	"path"

	"github.com/viewstamp/viewstamp/impl/datadir"
	"github.com/viewstamp/viewstamp/impl/storage"
)

// logIsDirect says whether batches that are flushed next go around the page cache. It is for the
// operator: of a disk that fails the log itself tells. Ask before the lanes run, which rename.
func logIsDirect(disk storage.Disk) bool {
	names, err := disk.List(datadir.Log)
	if err != nil || len(names) == 0 {
		return false
	}
	f, err := disk.Open(path.Join(datadir.Log, names[0]))
	if err != nil {
		return false
	}
	defer func() { _ = f.Close() }() // It was only read.
	return storage.CanGoAround(f)
}
