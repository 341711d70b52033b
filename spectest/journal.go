package spectest

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/behave"
)

// A panic in a goroutine of the code ends the test program, and nothing can be saved afterwards. So
// the inputs of the current instance are written down before their calls.

const unfinishedSuffix = "-unfinished.jsonl"

// unfinished returns the path of the journal.
func (s saved) unfinished() string { return filepath.Join(s.dir, s.module+unfinishedSuffix) }

// journal is the file with the inputs of the current instance. A nil journal writes nothing.
type journal struct {
	t    testing.TB
	path string
	// file is nil after an error.
	file *os.File
	size int64
}

// folders has the folders that were created for journals. Parallel tests share some of them, so the
// lock keeps one test from removing a folder that another is about to use.
var folders = struct {
	sync.Mutex
	created map[string]bool
}{created: map[string]bool{}}

// openJournal only logs an error, because a test must also run in a read-only folder.
func openJournal(t testing.TB, path string) *journal {
	t.Helper()
	j := &journal{t: t}
	var err error
	if j.path, err = filepath.Abs(path); err == nil {
		folders.Lock()
		makeFolder(filepath.Dir(j.path))
		j.file, err = os.Create(j.path)
		folders.Unlock()
	}
	j.giveUpAfter(err)
	return j
}

// makeFolder leaves it to the first use of the folder to report an error. Unlike [os.MkdirAll], it
// does not ask about the folders above, whose times would then be a part of the test cache's key.
func makeFolder(dir string) {
	err := os.Mkdir(dir, 0o755)
	if parent := filepath.Dir(dir); errors.Is(err, fs.ErrNotExist) && parent != dir {
		makeFolder(parent)
		err = os.Mkdir(dir, 0o755)
	}
	if err == nil {
		folders.created[dir] = true
	}
}

// add appends an input. The input Init replaces all earlier ones.
func (j *journal) add(input *steplog.Event) {
	if j == nil || j.file == nil {
		return
	}
	var line []byte
	if input.IsInitial {
		line, j.size = steplog.Behaviour([]*steplog.Event{input}), 0
	} else {
		event := &steplog.Event{Call: input.Call, IsForbidden: input.IsForbidden}
		line = []byte(steplog.Text(event) + "\n")
	}
	written, err := j.file.WriteAt(line, j.size)
	j.size += int64(written)
	if err == nil && input.IsInitial {
		err = j.file.Truncate(j.size)
	}
	j.giveUpAfter(err)
}

func (j *journal) giveUpAfter(err error) {
	if err != nil {
		j.t.Logf("a panic in a goroutine would lose its inputs, because they cannot be saved: %v", err)
		j.remove()
	}
}

// remove deletes the file, and the folders that were created for it.
func (j *journal) remove() {
	if j.file != nil {
		_ = j.file.Close() // Its contents are not needed.
		j.file = nil
	}
	_ = os.Remove(j.path) // It may not exist, and the next run copes with a file that is left.
	folders.Lock()
	defer folders.Unlock()
	for dir := filepath.Dir(j.path); folders.created[dir] && os.Remove(dir) == nil; {
		delete(folders.created, dir)
		dir = filepath.Dir(dir)
	}
}

// replayUnfinished replays the journal of a run that did not end, and returns its failure. If the
// test program survives the replay, the journal is deleted.
func (s *session) replayUnfinished(t testing.TB) (found *behave.Failure) {
	t.Helper()
	path := s.saved.unfinished()
	if _, err := os.Stat(path); err != nil {
		return nil
	}
	log, err := steplog.Read(path, &s.replayer.Spec.Vocabulary)
	if err == nil {
		// Without -v, a second panic would lose the log of the test.
		fmt.Fprintf(os.Stderr, "spectest: replaying %s, the last inputs of a run that did not end\n",
			path)
		found, err = s.replayer.Replay(log.Events, behave.NewTally())
	}
	if err != nil {
		t.Logf("the inputs of a run that did not end cannot be replayed: %v", err)
	}
	_ = os.Remove(path) // If it stays, the next run replays it again.
	return found
}
