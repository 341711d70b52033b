package replicatetest

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
)

// A machine on disk uses real files, because a database may map them into memory. The simulator
// therefore crashes it by copying. A killed node restarts with a copy of the files as they were at
// the crash, without the machine's Close. After a power cut it may get the copy from the last Sync.

// files are the contents of a directory by relative path. A subdirectory has a nil value.
type files map[string][]byte

// machineFiles is what a node's disk has of its machine. The zero value is an empty disk.
type machineFiles struct {
	// written is from the last crash, when the node's kernel had the given number.
	written files
	kernel  uint64
	// synced is from the last Sync, when the machine had syncedCommands.
	synced         files
	syncedCommands int
}

// keepFiles records what a crash leaves.
func (b *boot) keepFiles() {
	if b.machine != nil && b.machine.user.Durable() && !b.machine.closed {
		b.machineFiles.written, b.machineFiles.kernel = b.sim.readFiles(b.machine.directory), b.Kernel
	}
}

// survivingFiles returns the files with which the node's next machine begins.
func (n *node) survivingFiles() files {
	f := &n.machineFiles
	if f.written != nil && f.kernel != n.Kernel && n.sim.random.Chance(3, 4) {
		n.sim.counts.unsyncedLost++
		return f.synced
	}
	return f.written
}

func (s *simulation) readFiles(directory string) files {
	found, root := files{}, os.DirFS(directory)
	err := fs.WalkDir(root, ".", func(name string, entry fs.DirEntry, err error) error {
		found[name] = nil
		if err == nil && !entry.IsDir() {
			found[name], err = fs.ReadFile(root, name)
		}
		return err
	})
	if err != nil {
		s.fail("The files of a machine cannot be copied: %v", err)
	}
	return found
}

// makeDirectory returns a new directory with some files.
func (s *simulation) makeDirectory(contents files) string {
	if s.directory == "" {
		s.directory = s.t.TempDir()
	}
	directory, err := os.MkdirTemp(s.directory, "")
	for _, name := range slices.Sorted(maps.Keys(contents)) {
		switch path := filepath.Join(directory, name); {
		case err != nil:
		case contents[name] == nil:
			err = os.MkdirAll(path, 0o700)
		default:
			err = os.WriteFile(path, contents[name], 0o600)
		}
	}
	if err != nil {
		s.fail("The directory of a machine cannot be written: %v", err)
	}
	return directory
}
