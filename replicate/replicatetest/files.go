package replicatetest

import (
	"bytes"
	"errors"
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

// machineFiles holds the files of a node's machine across crashes. The zero value is an empty disk.
type machineFiles struct {
	// written are the files at the last crash. kernel identifies the boot of the node's operating
	// system at that crash, so a different value now means that the power was cut.
	written files
	kernel  uint64
	// synced are the files at the last Sync, and syncedCommands is how many commands the machine had
	// then.
	synced         files
	syncedCommands int
}

// keepFiles copies the machine's files at a crash.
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

// readsMax bounds the attempts to copy a directory. The simulated clock stands still meanwhile, so
// no timer gives a store new work.
const readsMax = 10_000

// readFiles returns a consistent copy of a directory's files.
//
// A store may compact its files on a goroutine of its own. A single pass could then copy files from
// different moments, a state that no crash could leave. So readFiles reads until two passes in a
// row are equal. It does not wait for such goroutines to become idle. If the machine's Sync returns
// before its writes are done, that wait would let them finish, and hide the mistake.
func (s *simulation) readFiles(directory string) files {
	var previous files
	var err error
	for range readsMax {
		var found files
		found, err = readOnce(directory)
		if err == nil && maps.EqualFunc(previous, found, bytes.Equal) {
			return found
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			break
		}
		previous = found
	}
	if err == nil {
		err = errors.New("they keep changing; let the machine's goroutines rest when they have no work")
	}
	s.fail("The files of a machine cannot be copied: %v", err)
	return nil
}

func readOnce(directory string) (files, error) {
	found, root := files{}, os.DirFS(directory)
	err := fs.WalkDir(root, ".", func(name string, entry fs.DirEntry, err error) error {
		found[name] = nil
		if err == nil && !entry.IsDir() {
			found[name], err = fs.ReadFile(root, name)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return found, nil
}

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
