package superblock

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"

	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/advice"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// The names of the files, in the store's directory.
const (
	// FileA is the copy that an update replaces first.
	FileA = "superblock.a"
	// FileB is the copy that an update replaces second.
	FileB = "superblock.b"
	// fileTemporary is a copy while it is written.
	fileTemporary = "superblock.tmp"
	// FileLock is the empty file that a process locks before it formats or serves the directory.
	FileLock = "lock"
)

// Outcome is the result of reading a superblock: [Empty], [Present] or [Unreadable]. A replica that
// mistook a lost superblock for an empty one would forget its votes, so callers must handle all
// three cases, and none is a default (R16).
//
//sumtype:decl
type Outcome interface{ isOutcome() }

// Empty means that nothing was ever written to the directory.
type Empty struct{}

// Present holds the newest valid record. An update that a crash interrupted may have written it.
type Present struct{ Record Record }

// Unreadable means that the directory has been used, but has no superblock that can be trusted. The
// node must refuse to boot.
type Unreadable struct {
	// Version is the format version in the file, or 0 if the file has none.
	Version uint16
	// Why says what is wrong.
	Why Why
	// File is the path of the file, or of the directory for WhyMissing.
	File string
}

func (Empty) isOutcome()      {}
func (Present) isOutcome()    {}
func (Unreadable) isOutcome() {}

// Error says in one line what was found, what was expected and what can be done.
func (u Unreadable) Error() string {
	switch u.Why {
	case WhyOtherVersion:
		return fmt.Sprintf("superblock %s has version %d, expected %d or %d: start the program "+
			"that wrote it", u.File, u.Version, Version, versionBased)
	case WhyMissing:
		return fmt.Sprintf("no superblock, although %s has files: expected a directory that "+
			"'viewstamp format' made; if the superblock is lost, "+advice.ReplaceDirectory, u.File)
	case WhyEmptyFile, WhyForeign, WhyDamaged, WhyInvalid, WhyConflict:
	}
	return fmt.Sprintf("superblock %s cannot be trusted (%s), and there is no valid copy: "+
		"restore both files from one copy, or "+advice.ReplaceDirectory, u.File, u.Why)
}

// Why says what is wrong with a superblock.
type Why uint8

// The reasons.
const (
	// WhyMissing means that the directory has files, but neither copy of the superblock.
	WhyMissing Why = iota + 1
	// WhyEmptyFile means that the file has no content. No crash can cause this.
	WhyEmptyFile
	// WhyForeign means that the file does not begin with the magic. A superblock whose first sector is
	// corrupt looks the same, and has the same remedy.
	WhyForeign
	// WhyOtherVersion means that the record has a format version that this build cannot read.
	WhyOtherVersion
	// WhyDamaged means that the checksum does not match, that the file ends before its checksum, or
	// that its base file (base.go) is lost.
	WhyDamaged
	// WhyInvalid means that the checksum matches, but this package never writes such bytes.
	WhyInvalid
	// WhyConflict means that the two copies have the same sequence number but different contents.
	WhyConflict
)

var whyNames = [...]string{
	WhyMissing:      "missing",
	WhyEmptyFile:    "empty_file",
	WhyForeign:      "foreign",
	WhyOtherVersion: "other_version",
	WhyDamaged:      "damaged",
	WhyInvalid:      "invalid",
	WhyConflict:     "conflict",
}

// String returns the name in snake_case, fit for a metric's label.
func (w Why) String() string { return lists.Name(whyNames[:], w, "why") }

// fileCopy is what was read from one of the two copies, or from a file of a base.
type fileCopy struct {
	file    string
	missing bool
	content []byte
	// head is the decoded content: the groups in this file, and the ID of the base file with the
	// others.
	head head
	// version is the format version in the file, or 0 if it has none.
	version uint16
	// why says what is wrong with the file, and is zero if nothing is.
	why Why
	// record has all groups: those of head, and those of the base file that head refers to, if any
	// (base.go).
	record Record
	// baseContent is the content of the base, or nil without a base.
	baseContent []byte
	// baseFiles has the paths of the base's two files. The last one is known to be intact, so
	// rewriting them in this order always leaves one intact.
	baseFiles []string
}

func (c fileCopy) valid() bool { return !c.missing && c.why == 0 }

// Read reads the superblock of a directory, and changes nothing.
//
// beside lists the node's other directories, such as the WAL's. The outcome is [Empty] only if
// those are empty too, because a file in one of them shows that a superblock was lost.
//
// Errors: disk errors. A directory that cannot be read has no outcome.
//
// Source: R16; Disk!StoredView.
func Read(disk storage.Disk, directory string, beside ...string) (Outcome, error) {
	outcome, _, err := read(disk, directory, beside)
	if err != nil {
		return nil, fmt.Errorf("read superblock: %w", err)
	}
	return outcome, nil
}

func read(disk storage.Disk, directory string, beside []string) (Outcome, [2]fileCopy, error) {
	var copies [2]fileCopy
	for i, name := range []string{FileA, FileB} {
		var err error
		if copies[i], err = readCopy(disk, path.Join(directory, name), &copies[0]); err != nil {
			return nil, copies, err
		}
		if err := copies[i].loadBase(disk, directory); err != nil {
			return nil, copies, err
		}
	}
	if copies[0].missing && copies[1].missing {
		return classifyMissing(disk, directory, beside, copies)
	}
	return chooseCopy(copies), copies, nil
}

// classifyMissing distinguishes a fresh directory from one whose superblock is gone. A fresh
// directory may have the lock file, and the temporary file that a crash in [Format] leaves.
func classifyMissing(
	disk storage.Disk, directory string, beside []string, copies [2]fileCopy,
) (Outcome, [2]fileCopy, error) {
	for _, d := range append([]string{directory}, beside...) {
		names, err := disk.List(d)
		if err != nil {
			return nil, copies, err
		}
		names = slices.DeleteFunc(names, func(name string) bool {
			return d == directory && (name == fileTemporary || name == FileLock)
		})
		if len(names) > 0 {
			return Unreadable{Why: WhyMissing, File: d}, copies, nil
		}
	}
	return Empty{}, copies, nil
}

// chooseCopy returns the outcome for two copies, of which at least one exists.
//
// Of two valid copies it takes the newer. For example, a crash leaves update 8 in one copy and
// update 7 in the other. Either is safe, because the replica has sent no message that depends on
// update 8.
func chooseCopy(copies [2]fileCopy) Outcome {
	a, b := copies[0], copies[1]
	for _, c := range copies {
		// A newer build may have made further updates, so the other copy may be out of date.
		if !c.missing && c.why == WhyOtherVersion {
			return Unreadable{Version: c.version, Why: c.why, File: c.file}
		}
	}
	switch {
	case a.valid() && b.valid():
		if a.record.Sequence == b.record.Sequence && string(a.content) != string(b.content) {
			return Unreadable{Version: a.version, Why: WhyConflict, File: a.file}
		}
		if b.record.Sequence > a.record.Sequence {
			return Present{b.record}
		}
		return Present{a.record}
	case a.valid():
		return Present{a.record}
	case b.valid():
		return Present{b.record}
	case a.missing:
		return Unreadable{Version: b.version, Why: b.why, File: b.file}
	}
	return Unreadable{Version: a.version, Why: a.why, File: a.file}
}

// readCopy reads and decodes one file. It reads at most one byte more than the largest possible
// record, which is enough to reject a longer file. The two copies are usually equal, so it reuses
// the decoding of previous if the bytes are the same.
func readCopy(disk storage.Disk, name string, previous *fileCopy) (c fileCopy, err error) {
	c.file = name
	c.content, err = storage.ReadPrefix(disk, name, recordBytesMax+1)
	if errors.Is(err, fs.ErrNotExist) {
		c.missing = true
		return c, nil
	}
	if err != nil {
		return c, err
	}
	if len(c.content) > 0 && string(c.content) == string(previous.content) {
		c.head, c.version, c.why = previous.head, previous.version, previous.why
		return c, nil
	}
	c.head.Record, c.version, c.why = decode(c.content)
	if c.why == 0 {
		c.head.base = binary.LittleEndian.Uint64(c.content[offsetBase:])
	}
	return c, nil
}
