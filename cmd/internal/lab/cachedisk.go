//go:build linux

package main

import (
	"context"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"syscall"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
)

const sectorBytes = 512

// cacheDisk serves an image through FUSE, as a disk with a volatile write cache. A loop device on
// it turns each flush of the file system into an Fsync.
type cacheDisk struct {
	fs.Inode
	// device is the path of the served file.
	device string
	server *fuse.Server

	mu    sync.Mutex
	image *os.File
	// cache has the sectors that are not flushed, by offset.
	cache map[int64][]byte
	// off reports that the power is cut, so that nothing reaches the image any more.
	off bool
}

func mountCacheDisk(image, mountPoint string) (*cacheDisk, error) {
	if err := os.MkdirAll(mountPoint, 0o700); err != nil {
		return nil, err
	}
	file, err := os.OpenFile(image, os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	d := &cacheDisk{device: filepath.Join(mountPoint, "disk"), image: file, cache: map[int64][]byte{}}
	root := &fs.Inode{}
	options := &fs.Options{OnAdd: func(ctx context.Context) {
		root.AddChild("disk", root.NewPersistentInode(ctx, d, fs.StableAttr{}), false)
	}}
	options.DirectMountStrict, options.MaxWrite = true, 256<<10
	d.server, err = fs.Mount(mountPoint, root, options)
	return d, err
}

func (d *cacheDisk) unmount() error {
	if err := d.server.Unmount(); err != nil {
		return err
	}
	return d.image.Close()
}

// cut ends the power. A random part of the cache still reaches the image.
func (d *cacheDisk) cut() (lostSectors int, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.off = true
	share := []float64{0, 0.5, 0.9}[rand.N(3)]
	for offset, sector := range d.cache {
		if rand.Float64() >= share {
			lostSectors++
		} else if _, err := d.image.WriteAt(sector, offset); err != nil {
			return 0, err
		}
	}
	return lostSectors, nil
}

// Getattr implements fs.NodeGetattrer.
func (*cacheDisk) Getattr(_ context.Context, _ fs.FileHandle, out *fuse.AttrOut) syscall.Errno {
	out.Mode, out.Size = 0o600, imageBytes
	return 0
}

// Open implements fs.NodeOpener.
func (*cacheDisk) Open(context.Context, uint32) (fs.FileHandle, uint32, syscall.Errno) {
	return nil, fuse.FOPEN_DIRECT_IO, 0
}

// Read implements fs.NodeReader.
func (d *cacheDisk) Read(
	_ context.Context, _ fs.FileHandle, b []byte, offset int64,
) (fuse.ReadResult, syscall.Errno) {
	d.mu.Lock()
	defer d.mu.Unlock()
	b = b[:max(0, min(int64(len(b)), imageBytes-offset))]
	if _, err := d.image.ReadAt(b, offset); err != nil {
		return nil, syscall.EIO
	}
	for i := 0; i < len(b); i += sectorBytes {
		copy(b[i:], d.cache[offset+int64(i)])
	}
	return fuse.ReadResultData(b), 0
}

// Write implements fs.NodeWriter. A loop device writes whole sectors.
func (d *cacheDisk) Write(
	_ context.Context, _ fs.FileHandle, b []byte, offset int64,
) (uint32, syscall.Errno) {
	d.mu.Lock()
	defer d.mu.Unlock()
	own := append([]byte(nil), b...)
	for i := 0; i < len(own); i += sectorBytes {
		d.cache[offset+int64(i)] = own[i : i+sectorBytes]
	}
	return uint32(len(b)), 0
}

// Fsync implements fs.NodeFsyncer.
func (d *cacheDisk) Fsync(context.Context, fs.FileHandle, uint32) syscall.Errno {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.off {
		return 0
	}
	for offset := range d.cache {
		if d.cache[offset-sectorBytes] != nil {
			continue // Adjacent sectors go in one write.
		}
		var run []byte
		for at := offset; d.cache[at] != nil; at += sectorBytes {
			run = append(run, d.cache[at]...)
		}
		if _, err := d.image.WriteAt(run, offset); err != nil {
			return syscall.EIO
		}
	}
	d.cache = map[int64][]byte{}
	return 0
}
