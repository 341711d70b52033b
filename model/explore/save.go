package explore

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/zeebo/xxh3"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// This file saves an unfinished search, so that a later [Check] can resume it (load.go). The
// package comment has the file's layout.

// ErrNotResumable means that a file holds no saved search of this model. The file has another
// format or version, is damaged, or comes from another model.
var ErrNotResumable = errors.New("cannot be resumed")

const (
	saveMagic   = "explore\n"
	saveVersion = 1
)

// mark is a copy of the search's progress at the start of a level of the breadth-first search.
type mark struct {
	depth, queue int
	deepest      uint64
	found        []finding
	settled      []bool
}

func (s *search[S, A]) mark() mark {
	return mark{
		depth: s.depth, queue: s.queue, deepest: s.deepest,
		found: slices.Clone(s.found), settled: slices.Clone(s.settled),
	}
}

// saved is the content of a file, except for the visited set. The fields are in the same order as
// in the file, and most are copies of the fields of search with the same names. A state is
// represented by its fingerprint, a 64-bit hash.
type saved struct {
	model, identity string
	properties      []string
	goals           []string
	depth, queue    int // The level that was being expanded: its depth and its size.
	distinct        int
	transitions     int
	peakStates      int
	deepest         uint64
	degrees         []int
	actions         map[string]int
	reached         []bool
	settled         []bool
	found           []finding
	waiting         []uint64 // States of that level that are not expanded.
	next            []uint64 // States of the next level that are known already.
}

func (s *search[S, A]) waiting() int { return countStates(s.level) + countStates(s.rest) }

func countStates[S any](chunks []*chunk[S]) int {
	return lists.Sum(chunks, func(c *chunk[S]) int { return len(c.fps) })
}

// describe returns the data that save writes. closeLevel must have collected the workers' results
// before, even if the level was not fully expanded.
func (s *search[S, A]) describe() saved {
	at := s.mark()
	d := saved{
		model: s.model.Name, identity: s.options.Identity,
		distinct: s.distinct, transitions: s.transitions, peakStates: s.peakStates,
		reached: s.reached, actions: s.actions(), degrees: s.degrees(), waiting: fingerprints(s.level),
	}
	// If the search stopped within a level, save its progress as of the start of that level. The
	// resumed search finds the violations since then again.
	if len(s.rest) > 0 {
		at = s.began
		d.waiting, d.next = fingerprints(s.rest), d.waiting
	}
	d.properties, d.goals = names(s.model)
	d.depth, d.queue, d.deepest, d.found, d.settled = at.depth, at.queue, at.deepest, at.found,
		at.settled
	return d
}

func fingerprints[S any](chunks []*chunk[S]) []uint64 {
	return slices.Concat(lists.Map(chunks, func(c *chunk[S]) []uint64 { return c.fps })...)
}

func names[S any, A Action](m Model[S, A]) (properties, goals []string) {
	return lists.Map(m.Always, func(p Property[S]) string { return p.Name }),
		lists.Map(m.Sometimes, func(g Goal[S]) string { return g.Name })
}

func (s *search[S, A]) save(name string) (err error) {
	file, err := os.CreateTemp(filepath.Dir(name), filepath.Base(name)+".*")
	if err != nil {
		return fmt.Errorf("save search to %s: %w", name, err)
	}
	defer func() {
		if err != nil {
			err = multierr.Combine(fmt.Errorf("save search to %s: %w", name, err), os.Remove(file.Name()))
		}
	}()
	if err := multierr.Combine(s.writeTo(file), file.Sync(), file.Close()); err != nil {
		return err
	}
	return os.Rename(file.Name(), name)
}

func (s *search[S, A]) writeTo(file io.Writer) error {
	w := saveWriter{to: bufio.NewWriterSize(file, 1<<16), hash: xxh3.New()}
	w.bytes([]byte(saveMagic))
	w.number(saveVersion)
	w.saved(s.describe())
	s.writeVisited(&w)
	sum := w.hash.Sum128().Bytes()
	w.bytes(sum[:])
	return w.to.Flush()
}

func (s *search[S, A]) writeVisited(w *saveWriter) {
	w.number(uint64(s.distinct))
	for i := range s.visited.shards {
		for _, slot := range s.visited.shards[i].slots {
			if slot.fp != 0 {
				w.number(slot.fp)
				w.number(slot.parent)
				w.number(uint64(slot.depth)<<32 | uint64(slot.step))
			}
		}
	}
}

// saveWriter writes 8-byte little-endian numbers, and strings and lists that are built on them.
type saveWriter struct {
	to   *bufio.Writer
	hash *xxh3.Hasher
}

func (w *saveWriter) bytes(b []byte) {
	_, _ = w.to.Write(b)   // Flush reports the first error.
	_, _ = w.hash.Write(b) // It never fails.
}

func (w *saveWriter) number(n uint64) {
	var b [8]byte
	binary.LittleEndian.PutUint64(b[:], n)
	w.bytes(b[:])
}

func (w *saveWriter) text(text string) {
	w.number(uint64(len(text)))
	w.bytes([]byte(text))
}

func writeList[T any](w *saveWriter, list []T, write func(T)) {
	w.number(uint64(len(list)))
	for _, element := range list {
		write(element)
	}
}

func (w *saveWriter) truth(b bool) {
	w.number(map[bool]uint64{true: 1}[b])
}

func (w *saveWriter) saved(d saved) {
	w.text(d.model)
	w.text(d.identity)
	writeList(w, d.properties, w.text)
	writeList(w, d.goals, w.text)
	for _, n := range []int{d.depth, d.queue, d.distinct, d.transitions, d.peakStates} {
		w.number(uint64(n))
	}
	w.number(d.deepest)
	writeList(w, d.degrees, func(n int) { w.number(uint64(n)) })
	writeList(w, slices.Sorted(maps.Keys(d.actions)), func(name string) {
		w.text(name)
		w.number(uint64(d.actions[name]))
	})
	writeList(w, d.reached, w.truth)
	writeList(w, d.settled, w.truth)
	writeList(w, d.found, func(f finding) {
		w.number(uint64(f.property))
		w.number(f.fp)
		w.text(f.reason.Error())
	})
	writeList(w, d.waiting, w.number)
	writeList(w, d.next, w.number)
}
