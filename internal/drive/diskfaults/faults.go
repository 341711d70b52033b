package diskfaults

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/judge/diskimage"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// The kinds of fault.
const (
	deleted     = "deleted"
	emptied     = "emptied"
	halved      = "cut in half"
	shortened   = "cut by one byte"
	zeroed      = "zeroed"
	putBack     = "put back to its earlier version"
	flipped     = "flipped"
	overwritten = "overwritten by another sector"
	killed      = "left by a kill"
	powerLost   = "struck by a power loss"
)

// root is the path of the data directory itself.
const root = "."

const sectorBytes = diskimage.SectorBytes

// fault is one fault of the victim's disk.
type fault struct {
	// path is that of a file or a folder.
	path string
	// kind is what happens to it.
	kind string
	// offset is the byte at which the fault strikes a sector, or -1 if it strikes more.
	offset int
	// files returns the new content of each file that the fault changes. Nil content deletes it.
	files func() diskimage.Image
}

func powerLoss() *fault { return &fault{path: root, kind: powerLost, offset: -1} }

// kill returns the fault that changes no file. Each case begins with a kill anyway.
func kill() *fault { return &fault{root, killed, -1, func() diskimage.Image { return nil }} }

func (f *fault) String() string {
	if f.offset < 0 {
		return fmt.Sprintf("%s is %s", f.path, f.kind)
	}
	return fmt.Sprintf("%s is %s at byte %d", f.path, f.kind, f.offset)
}

// faultsOf lists each single fault of a data directory. earlier is the directory as it was at the
// previous moment.
func faultsOf(now, earlier diskimage.Image) (all []fault) {
	folders := []string{root}
	for _, name := range now.Names() {
		all = append(all, faultsOfFile(name, now[name], earlier[name])...)
		all = append(all, faultsOfSectors(name, now[name], earlier[name])...)
		for folder := path.Dir(name); folder != root; folder = path.Dir(folder) {
			folders = append(folders, folder)
		}
	}
	for _, folder := range lists.Unique(folders) {
		all = append(all, replaceFolder(folder, deleted, now, nil))
		if back := replaceFolder(folder, putBack, now, earlier); earlier != nil && len(back.files()) > 0 {
			all = append(all, back)
		}
	}
	return all
}

// replaceFolder returns the fault that gives a folder the files which it has in another image.
func replaceFolder(folder, kind string, now, other diskimage.Image) fault {
	return fault{folder, kind, -1, func() diskimage.Image {
		files := diskimage.Image{}
		for _, name := range slices.Concat(now.Names(), other.Names()) {
			inside := folder == root || strings.HasPrefix(name, folder+"/")
			if inside && (other.Differs(now, name) || now.Differs(other, name)) {
				files[name] = other[name]
			}
		}
		return files
	}}
}

func faultsOfFile(name string, now, earlier []byte) (all []fault) {
	add := func(kind string, content []byte) {
		if content == nil || !bytes.Equal(content, now) {
			all = append(all, fault{name, kind, -1, func() diskimage.Image {
				return diskimage.Image{name: content}
			}})
		}
	}
	used := len(bytes.TrimRight(now, "\x00")) // A WAL file has its full size from the start.
	add(deleted, nil)
	add(emptied, []byte{})
	add(halved, now[:used/2])
	add(shortened, now[:max(used-1, 0)])
	add(zeroed, make([]byte, len(now)))
	if earlier != nil {
		add(putBack, earlier)
	}
	return all
}

// flipOffsets are the bytes of a sector that are flipped in turn. In a batch of the WAL, they hit
// the first header, a prepare's header, a body and the last header.
var flipOffsets = []int{10, 256, 460, sectorBytes - 1}

// faultsOfSectors strikes each sector that has been written, and the one behind them. Of a spare
// WAL file it strikes only the first, because no boot reads the others.
func faultsOfSectors(name string, now, earlier []byte) (all []fault) {
	add := func(kind string, at int, data []byte) {
		if data = data[:min(len(data), len(now)-at)]; !bytes.Equal(data, now[at:at+len(data)]) {
			all = append(all, fault{name, kind, at, func() diskimage.Image {
				return diskimage.Image{name: slices.Concat(now[:at], data, now[at+len(data):])}
			}})
		}
	}
	end := min(len(now), len(bytes.TrimRight(now, "\x00"))+sectorBytes)
	if path.Ext(name) == diskimage.ExtSpare {
		end = min(end, sectorBytes)
	}
	for at := 0; at < end; at += sectorBytes {
		for _, within := range lists.Unique(lists.Map(flipOffsets, func(offset int) int {
			return min(at+offset, len(now)-1)
		})) {
			add(flipped, within, []byte{now[within] ^ 4})
		}
		add(zeroed, at, make([]byte, sectorBytes))
		if other := at - 2*sectorBytes; other >= 0 { // The smallest batch has two sectors.
			add(overwritten, at, now[other:][:sectorBytes])
		}
		if at+sectorBytes <= len(earlier) && !diskimage.IsZero(earlier[at:][:sectorBytes]) {
			add(putBack, at, earlier[at:][:sectorBytes])
		}
	}
	return all
}

// strike applies the fault to a node that is down.
func (f *fault) strike(n *node) error {
	if f.kind == powerLost {
		n.losePower()
		return nil
	}
	files := f.files()
	for _, name := range files.Names() {
		if err := replaceFile(n.disk, name, files[name]); err != nil {
			return fmt.Errorf("%s: %w", f, err)
		}
	}
	return nil
}

// replaceFile durably gives a file another content, or deletes it if that is nil.
func replaceFile(disk *memdisk.Disk, name string, content []byte) error {
	if err := disk.Remove(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if content != nil {
		file, err := disk.Create(name)
		if err != nil {
			return err
		}
		_, err = file.WriteAt(content, 0)
		if err := multierr.Combine(err, file.Sync(), file.Close()); err != nil {
			return err
		}
	}
	return disk.SyncDir(path.Dir(name))
}
