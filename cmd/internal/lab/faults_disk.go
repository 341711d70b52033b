//go:build linux

package main

import (
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/traces"
)

// imageBytes is the size of a node's own disk.
const imageBytes = 400 << 20

// makeImage creates a sparse file with an ext4 file system.
func (c *cluster) makeImage(name string, bytes int64) {
	c.needsPrograms("mkfs.ext4", "mount", "umount")
	c.must(os.WriteFile(name, nil, 0o600))
	c.must(os.Truncate(name, bytes))
	c.run("mkfs.ext4", "-q", "-b", "4096", "-E", "nodiscard,lazy_itable_init=0,lazy_journal_init=0",
		name)
}

// mountImage makes an image the disk of a node. The kernel frees the loop device with the mount.
func (c *cluster) mountImage(image string, n *node) error {
	return c.try("mount", "-o", "loop", image, n.directory)
}

// serveFromImages gives each node of the minority a disk of its own, and starts the load.
func (c *cluster) serveFromImages() {
	c.needsPrograms("fsfreeze")
	for _, n := range c.minority() {
		c.makeImage(n.directory+".image", imageBytes)
		c.needs("loop devices", c.mountImage(n.directory+".image", n))
	}
	c.cleanups = append(c.cleanups, c.thaw)
	c.serve()
}

func (c *cluster) freeze() {
	for _, n := range c.minority() {
		c.freezeDisk(n)
	}
}

func (c *cluster) freezeDisk(n *node) { c.run("fsfreeze", "--freeze", n.directory) }

func (c *cluster) thaw() {
	for _, n := range c.minority() {
		_ = c.try("fsfreeze", "--unfreeze", n.directory) // It fails if the disk is not frozen.
	}
}

// expectUnready fails the trial if a node of the minority hides its fault.
func (c *cluster) expectUnready(fault string) {
	for _, n := range c.minority() {
		if c.status(n).ready {
			c.failf("%s reports ready although %s", n.name, fault)
		}
	}
}

// frozenDisk lets no write of the minority complete, as on a network volume that hangs.
func frozenDisk(c *cluster) {
	c.serveFromImages()
	c.endure(c.freeze, nil)
	c.expectUnready("its disk is frozen")
	c.thaw()
	c.finish()
}

// endureWaits lets the disks of the minority hang and work in turn. No wait counts as a stall.
func (c *cluster) endureWaits(hang, work time.Duration) {
	c.serveFromImages()
	c.endure(func() {}, func() {
		c.freeze()
		c.sleep(hang)
		c.thaw()
		c.sleep(work)
	})
	c.expectUnready("its disk keeps hanging")
	c.finish()
}

func stallingDisk(c *cluster) { c.endureWaits(800*time.Millisecond, 4*time.Second) }

func slowDisk(c *cluster) { c.endureWaits(600*time.Millisecond, 0) }

// fullDisk lets another program take all space on the disks of the minority, also what is freed.
func fullDisk(c *cluster) {
	c.serveFromImages()
	var fillers []*os.File
	for _, n := range c.minority() {
		filler, err := os.Create(filepath.Join(n.directory, "filler"))
		c.must(err)
		fillers = append(fillers, filler)
	}
	c.endure(func() {}, func() {
		for _, filler := range fillers {
			fillDisk(filler)
		}
		c.sleep(time.Second)
	})
	c.expectUnready("its disk is full")
	for _, filler := range fillers {
		c.must(multierr.Combine(filler.Close(), os.Remove(filler.Name())))
	}
	c.finish()
}

// fillDisk extends a file until its file system has no block left.
func fillDisk(file *os.File) {
	for bytes := int64(imageBytes); bytes >= 4096; {
		info, err := file.Stat()
		if err != nil || syscall.Fallocate(int(file.Fd()), 0, info.Size(), bytes) != nil {
			bytes /= 2
		}
	}
}

// loseOneCopy lets the smallest quorum acknowledge writes, and then harms the directory of one of
// its nodes. That node returns together with those that lack the writes. They must wait for the
// other holders, and not go on without the writes. The harmed node may also be refused.
func (c *cluster) loseOneCopy(harm func(*node)) {
	c.serve()
	holders, harmed, behind := c.minority(), c.majority()[0], c.majority()[1:]
	c.stop(behind...)
	c.awaitWrites()
	c.kill(append(slices.Clone(holders), harmed)...)
	harm(harmed)
	c.start(c.majority()...)
	c.sleep(12 * time.Second)
	c.start(holders...)
	c.verify(true)
	refused := func() bool { return !harmed.running() || c.logged(directoryWarning, c.nodes...) }
	c.await(harmed.name+" has rejoined or is refused", func() bool {
		return refused() || c.status(harmed).ready
	})
	if refused() {
		c.notef("the node was refused, and then replaced")
		c.kill(harmed)
		c.erase(harmed)
		c.workload.format(c, harmed, true)
		c.start(harmed)
	}
	c.awaitReady(c.nodes...)
}

// erase empties the data directory of a node, which may be a mount point.
func (c *cluster) erase(n *node) {
	entries, err := os.ReadDir(n.directory)
	c.must(err)
	for _, entry := range entries {
		c.must(os.RemoveAll(filepath.Join(n.directory, entry.Name())))
	}
	c.newTrace(n)
}

// blankVolume formats an empty volume as if the node were new, as an init container does.
func blankVolume(c *cluster) {
	c.loseOneCopy(func(n *node) {
		c.erase(n)
		c.workload.format(c, n, false)
		c.expectRefusal(n)
	})
}

// lostWAL fills the newest file of the write-ahead log with zeros.
func lostWAL(c *cluster) {
	c.loseOneCopy(func(n *node) {
		files, err := filepath.Glob(filepath.Join(n.directory, "wal", "*.wal"))
		c.must(err)
		newest := slices.Max(files)
		info, err := os.Stat(newest)
		c.must(err)
		c.must(os.WriteFile(newest, make([]byte, info.Size()), 0o600))
		c.recordFault(n, traces.FaultLog)
	})
}
