package node

import (
	"context"
	"os"
	"time"

	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/storage"
)

// A login, a deletion and a purge are writes, and their space comes back only after a checkpoint.
// So that they work on a full disk, a node holds a reserve: a file without a name, whose space no
// other program can take. The node refuses sends before it needs the reserve, and gives it to the
// file system in steps when a write finds no space. The sizes are in WAL files.
const (
	reserveFiles = 3
	// The space is low below lowFiles, counting the reserve, and until there are ampleFiles.
	lowFiles, ampleFiles = reserveFiles + 1, reserveFiles + 2
	// spaceTicks is the time between two looks at the disk, coverLooks that between two rounds of
	// checkpoints while the space is low.
	spaceTicks, coverLooks = 10, 10
)

// reserve belongs to the goroutine of watchSpace. Without a file, only the margin remains.
type reserve struct {
	file *os.File
	// refusals is storage.FullCount at the last look.
	refusals uint64
}

// watchSpace keeps the reserve, and tells the storage how much space is left.
func (n *Node) watchSpace(ctx context.Context) error {
	r := reserve{file: openNameless(n.config.DataDir)}
	defer func() { _ = r.file.Close() }() // It has no content.
	ticker := time.NewTicker(spaceTicks * time.Duration(n.config.Run.Tick))
	defer ticker.Stop()
	var warned time.Time
	for look := 1; ; look++ {
		n.storage.SetSpace(n.measureSpace(&r))
		switch full := n.storageFull(); {
		case full && time.Since(warned) > time.Minute:
			warned = time.Now()
			free, _ := diskSpace(n.config.DataDir)
			n.log.Warn("the write-ahead log or the disk is full, and sends are refused; delete or "+
				"purge topics, free disk space, or raise storage.wal_max", "data_dir", n.config.DataDir,
				"free_bytes", free, "reserve_bytes", n.reserved.Load())
		case !full && !warned.IsZero():
			warned = time.Time{}
			n.log.Info("the storage has free space again")
		}
		if n.storage.Space() != replica.SpaceAmple && look%coverLooks == 0 {
			for _, s := range n.shards { // Purged segments go at the next checkpoint.
				_ = s.Do(ctx, func() { // If the context ends, so does the loop.
					for _, g := range s.groups { //nolint:maporder // Each by itself.
						g.host.Cover()
					}
				})
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
	}
}

func (n *Node) storageFull() bool {
	return n.storage.Full() || n.storage.Space() != replica.SpaceAmple
}

// measureSpace resizes the reserve, and rates the space that is left with it.
func (n *Node) measureSpace(r *reserve) replica.Space {
	unit, held := int64(n.config.Storage.WALFile), n.reserved.Load()
	free, total := diskSpace(n.config.DataDir)
	left, refused := free+held, r.refusals != storage.FullCount()
	r.refusals = storage.FullCount()
	space := replica.SpaceLow
	switch was := n.storage.Space(); {
	case total == 0: // The platform does not tell.
		return replica.SpaceAmple
	case left >= ampleFiles*unit, left >= lowFiles*unit && was == replica.SpaceAmple:
		space = replica.SpaceAmple
	case 2*left < 3*unit:
		space = replica.SpaceCritical
	}
	if wanted := reserveFiles * unit; refused && held > 0 {
		if held = max(0, held-unit-unit/8); r.file.Truncate(held) == nil {
			n.reserved.Store(held)
		}
	} else if !refused && space == replica.SpaceAmple && held < wanted && allocate(r.file, wanted) {
		n.reserved.Store(wanted)
	}
	return space
}
