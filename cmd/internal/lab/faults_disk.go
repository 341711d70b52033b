//go:build linux

package main

import (
	"os"
	"path/filepath"
	"slices"
	"time"
)

// imageBytes is the size of a node's own disk.
const imageBytes = 400 << 20

// makeImage creates a sparse file with an ext4 file system.
func (c *cluster) makeImage(name string) {
	c.needsPrograms("mkfs.ext4", "mount", "umount")
	c.must(os.WriteFile(name, nil, 0o600))
	c.must(os.Truncate(name, imageBytes))
	c.run("mkfs.ext4", "-q", "-b", "4096", "-E", "nodiscard,lazy_itable_init=0,lazy_journal_init=0",
		name)
}

// mountImage makes an image the disk of a node. The kernel frees the loop device with the mount.
func (c *cluster) mountImage(image string, n *node) error {
	return c.try("mount", "-o", "loop", image, n.directory)
}

// frozenDisk lets no write of the minority complete, as on a network volume that hangs.
func frozenDisk(c *cluster) {
	c.needsPrograms("fsfreeze")
	for _, n := range c.minority() {
		c.makeImage(n.directory + ".image")
		c.needs("loop devices", c.mountImage(n.directory+".image", n))
	}
	thaw := func() {
		for _, n := range c.minority() {
			_ = c.try("fsfreeze", "--unfreeze", n.directory) // It fails if the disk is not frozen.
		}
	}
	c.cleanups = append(c.cleanups, thaw)
	c.serve()
	c.endure(func() {
		for _, n := range c.minority() {
			c.run("fsfreeze", "--freeze", n.directory)
		}
	}, nil)
	for _, n := range c.minority() {
		if c.status(n).ready {
			c.failf("%s reports ready although its disk is frozen", n.name)
		}
	}
	thaw()
	c.finish()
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
}

// blankVolume formats an empty volume as if the node were new, as an init container does.
func blankVolume(c *cluster) {
	c.loseOneCopy(func(n *node) {
		c.erase(n)
		c.workload.format(c, n, false)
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
	})
}
