package node

import (
	"cmp"
	"context"
	"errors"
	"os"
	"syscall"
	"time"

	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/runtime/system"
	"github.com/viewstamp/viewstamp/internal/storage"
)

// An operator frees a full disk by logging in, and deleting or purging a topic. But those steps are
// writes too, and they free space only after a checkpoint. To let those steps succeed on a full
// disk, a node holds a reserve: a file without a name, whose space no other program can take. The
// node starts to refuse sends before the disk is full. When a write still finds no space, the node
// returns a part of the reserve to the file system. The constants reserveFiles, lowFiles and
// ampleFiles are sizes, in units of one WAL file.
//
// A file system without free inodes is full too. So inodesPerFile inodes count as the space of one
// WAL file, and the reserve also holds reserveFiles*inodesPerFile empty files. Their inodes are
// returned in the same way.
const (
	reserveFiles, inodesPerFile = 3, 8
	// Space is rated as low when the free space, including the reserve, falls below lowFiles. It is
	// rated as ample again only at ampleFiles.
	lowFiles, ampleFiles = reserveFiles + 1, reserveFiles + 2
	// spaceTicks is the time between two checks of the disk. While space is low, every
	// checksPerCheckpoint-th check makes all groups apply their retention limits and take a
	// checkpoint.
	spaceTicks, checksPerCheckpoint = 10, 10
)

// reserve is the space that is held back. Only the goroutine of watchSpace uses it. If the platform
// cannot create the file, the node still refuses sends early, but holds no space.
type reserve struct {
	file *os.File
	// inodes are the empty files.
	inodes []*os.File
	// refusals is the number of writes that had failed for lack of space (storage.FullCount) at the
	// last check.
	refusals uint64
	// allocate sets space aside for the file, and returns how much the file then holds.
	allocate func(file *os.File, bytes int64) (held int64, _ error)
	// isUnsupported is set once the file system has shown that it sets no space aside.
	isUnsupported bool
}

// watchSpace keeps the reserve, and tells the storage how much space is left. While space is low,
// it also warns once a minute, and makes the groups free what they can.
func (n *Node) watchSpace(ctx context.Context) error {
	r := reserve{file: openNameless(n.config.DataDir), allocate: allocate}
	defer func() { _ = r.file.Close() }() // The file has no data, so an error loses nothing.
	defer r.releaseInodes(reserveFiles * inodesPerFile)
	ticker := time.NewTicker(spaceTicks * time.Duration(n.config.Run.Tick))
	defer ticker.Stop()
	var warned time.Time
	for check := 1; ; check++ {
		n.storage.SetSpace(n.measureSpace(&r))
		switch full := n.storageFull(); {
		case full && time.Since(warned) > time.Minute:
			warned = time.Now()
			n.warnOfSpace(ctx)
		case !full && !warned.IsZero():
			warned = time.Time{}
			n.log.Info("the storage has free space again")
		}
		if n.storage.Space() != replica.SpaceAmple && check%checksPerCheckpoint == 0 {
			_ = n.process.Each(ctx, func(hosted *groups.Group) { // If the context ends, so does the loop.
				if g := n.broker.Group(hosted.ID()); g != nil {
					g.FreeSpace()
				}
			})
		}
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
	}
}

func (r *reserve) holdInodes(directory string) {
	for len(r.inodes) < reserveFiles*inodesPerFile {
		file := openNameless(directory)
		if file == nil {
			return
		}
		r.inodes = append(r.inodes, file)
	}
}

func (r *reserve) releaseInodes(count int) {
	kept := max(0, len(r.inodes)-count)
	for _, file := range r.inodes[kept:] {
		_ = file.Close() // The file is empty, so an error loses nothing.
	}
	r.inodes = r.inodes[:kept]
}

func (n *Node) storageFull() bool {
	return n.storage.Full() || n.storage.Space() != replica.SpaceAmple
}

// measureSpace resizes the reserve, and rates the free space including the reserve. Space is
// critical below one and a half WAL files. If inodes are scarcer than bytes, they decide the
// rating. If a write has failed for lack of space since the last check, measureSpace shrinks the
// reserve by a little more than one WAL file. It refills the reserve when space is ample.
func (n *Node) measureSpace(r *reserve) replica.Space {
	unit, held := int64(n.config.Storage.WALFile), n.reserved.Load()
	free, known := system.FreeBytes(n.config.DataDir)
	left, writeFailed := free+held, r.refusals != storage.FullCount()
	r.refusals = storage.FullCount()
	inodes, limited := freeInodes(n.config.DataDir)
	if limited {
		left = min(left, min(inodes+int64(len(r.inodes)), 1<<20)*unit/inodesPerFile)
	}
	space := replica.SpaceLow
	switch was := n.storage.Space(); {
	case !known: // The platform does not report disk space.
		return replica.SpaceAmple
	case left >= ampleFiles*unit, left >= lowFiles*unit && was == replica.SpaceAmple:
		space = replica.SpaceAmple
	case 2*left < 3*unit:
		space = replica.SpaceCritical
	}
	// Make the replicas give up the old files that they keep for peers and backups. The threshold is
	// above lowFiles, so that this happens before the node refuses sends.
	n.storage.SetShort(left < ampleFiles*unit)
	if writeFailed && inodes < inodesPerFile {
		r.releaseInodes(inodesPerFile)
	} else if limited && space == replica.SpaceAmple && !n.descriptors.scarce {
		r.holdInodes(n.config.DataDir)
	}
	if wanted := reserveFiles * unit; writeFailed && held > 0 {
		if held = max(0, held-unit-unit/8); r.file.Truncate(held) == nil {
			n.reserved.Store(held)
		}
	} else if !writeFailed && space == replica.SpaceAmple && held < wanted && !r.isUnsupported {
		n.refill(r, wanted)
	}
	return space
}

// refill grows the reserve to wanted bytes, and records only the blocks that were really allocated.
// The two can differ: ZFS accepts the request for space, but makes a sparse file.
func (n *Node) refill(r *reserve, wanted int64) {
	held, err := r.allocate(r.file, wanted)
	n.reserved.Store(min(held, wanted))
	if held >= wanted || errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) {
		return
	}
	r.isUnsupported = true
	n.log.Warn("this file system sets no space aside, so the node has no reserve; it still refuses "+
		"sends early, but another program can take the rest", "data_dir", n.config.DataDir, "reason",
		cmp.Or(err, errors.New("the reserve's file is sparse")))
}
