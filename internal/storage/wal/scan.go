package wal

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
)

// Recovery must tell unreadable data of two kinds apart. A torn write was never synced, and ends
// the log. Corruption damaged synced data, and the valid batches after it must be kept. Each batch
// records how far the log was synced, so the scanner decides by the batches that follow the damage.

// liveFile is a file that is part of the log, as recovery finds it.
type liveFile struct {
	// file is the open file.
	file storage.File
	// name is its name, without the directory.
	name string
	// first is the sequence number in that name.
	first Sequence
}

// place is a position in the log's files.
type place struct {
	// file is an index into scanner.files.
	file int
	// offset is a number of bytes from the start of that file.
	offset int64
}

// scannedBatch is a batch of which at least one index verifies. A batch has its header and its
// index, the list of its records, twice: at its front and at its back.
type scannedBatch struct {
	// at is where the batch begins.
	at place
	// h is its header.
	h header
	// records is its index.
	records []indexEntry
	// damagedBodies has an entry for each record, which is true if the body fails its checksum. It is
	// nil if all bodies and the padding after them are intact.
	damagedBodies []bool
	// frontValid is set if the header and index at the start of the batch verify.
	frontValid bool
	// backValid is set if the copy at its end does.
	backValid bool
	// body is the bytes between the two indexes. It points into the reader's buffer.
	body []byte
	// copies has the parts of body that the report needs, in the order of the records.
	copies [][]byte
}

// scanner reads the files of a log and decides which batches to adopt. It writes nothing.
type scanner struct {
	// files are the live files, oldest first.
	files  []liveFile
	reader reader

	// batches are the adopted batches, without their records and bodies.
	batches []*scannedBatch
	// adopt is called with each adopted batch, in order.
	adopt     func(scannedBatch)
	discarded []Discard
	// damaged is set if the scan found a gap, a truncation, or a torn, orphaned or misdirected write.
	// The log may then lack acknowledged records (R15).
	damaged bool
	// firstMissing is the first batch of the first gap, or 0 if there is no gap.
	firstMissing Sequence
	// missingFile describes the first gap that a deleted or emptied file has left, or is empty.
	missingFile string
	// gaps has the position at which each gap begins.
	gaps []place
	// filesWithDamage has the indexes of the files whose damage the boot does not erase. For a gap,
	// that is the file in which the log resumes.
	filesWithDamage []int
	// nextSequence is the sequence number that would continue the log.
	nextSequence Sequence
	// syncedThrough is the newest batch known to have been synced. Each batch header records how far
	// the log was synced when that batch was written.
	syncedThrough Sequence
	// syncedThroughByBoot has that value for each boot, from the headers that the boot wrote.
	syncedThroughByBoot map[wire.Uint128]Sequence
	// end is the position after the last adopted batch. It is set when the scan has found the end.
	end place
	// eraseTail is set if the bytes after the end of the log must be erased.
	eraseTail bool

	// servesTorn makes the scan ignore damaged bodies. Only the mutant RecoverTorn sets it.
	servesTorn bool
	// stopsAtFrontier makes the scan discard the batches after frontier. Only the mutant
	// RecoverToFrontier sets it.
	stopsAtFrontier bool
	// frontier is the last batch that this mutant adopts.
	frontier Sequence
}

// run scans the whole log. It follows the hash chain, skips a gap if later batches show that the
// gap was once synced, and otherwise ends the log there.
//
// Source: R14; Disk!Accept and Disk!Skip.
func (s *scanner) run() error {
	s.reader = newReader(s.files)
	defer s.reader.stop()
	if len(s.files) == 0 {
		s.nextSequence = 1
		return nil
	}
	s.nextSequence, s.syncedThroughByBoot = s.files[0].first, map[wire.Uint128]Sequence{}
	var at place
	for {
		c, found, err := s.batchUnlessSuperseded(at)
		if err != nil {
			return err
		}
		switch {
		case found && c.h.sequence == s.nextSequence && s.continuesChain(c.h) && !s.isBeyondFrontier(c.h):
			at = s.accept(c)
			continue
		// The log continues in the next file.
		case at.file+1 < len(s.files) && s.files[at.file+1].first == s.nextSequence:
			if err := s.classifyRest(at, false); err != nil {
				return err
			}
			at = place{file: at.file + 1}
			continue
		}
		resumed, found, err := s.findResumePoint(at)
		if err != nil {
			return err
		}
		if !found {
			break
		}
		resumed.body = slices.Clone(resumed.body) // recordGap reuses the read buffer.
		if err := cmp.Or(s.noteMissingFile(at, &resumed), s.recordGap(at, resumed.at)); err != nil {
			return err
		}
		s.nextSequence = resumed.h.sequence
		at = s.accept(resumed)
	}
	s.end = at
	// A log that begins after batch 1 has released its older files. A release leaves at least one
	// batch in the log, so if none was found, the log has lost data (R15).
	if len(s.batches) == 0 && s.nextSequence > 1 {
		s.damaged, s.eraseTail = true, true
	}
	for i := at.file; i < len(s.files); i++ {
		if err := s.classifyRest(at, true); err != nil {
			return err
		}
		s.eraseTail = s.eraseTail || i > s.end.file
		at = place{file: i + 1}
	}
	for _, c := range s.batches {
		s.reportDamagedParts(c)
	}
	slices.SortFunc(s.discarded, func(a, b Discard) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Offset, b.Offset))
	})
	return nil
}

// laterFile returns a message if the newest file's name shows that the log has lost its end, and
// otherwise "". The log syncs all its batches before it begins a new file, and names that file
// after the next batch. So even an empty file 16 shows that batch 15 was synced (R15).
func (s *scanner) laterFile() string {
	n := len(s.files)
	if n == 0 || s.files[n-1].first <= s.nextSequence {
		return ""
	}
	return fmt.Sprintf("the log ends at batch %d, but the file %s was begun after batch %d",
		s.nextSequence-1, s.files[n-1].name, s.files[n-1].first-1)
}

// detectTruncation looks at the file in which the log ends. If that file is shorter than fileBytes
// and ends exactly at its last batch, it was truncated, and any later batches are lost. The log
// then counts as damaged (R15). That is a false alarm for a file that was written with a smaller
// Config.FileBytes, and is exactly full.
func (s *scanner) detectTruncation(fileBytes int64) error {
	if len(s.files) == 0 || s.end.offset >= fileBytes {
		return nil
	}
	b, err := s.reader.load(s.end.file)
	if err == nil && int64(len(b)) <= s.end.offset {
		s.damaged, s.eraseTail = true, true
		s.discard(s.end, fileBytes, TornTail)
	}
	return err
}

func (s *scanner) lastHeader() header {
	if len(s.batches) == 0 {
		return header{}
	}
	return s.batches[len(s.batches)-1].h
}

// continuesChain reports whether a batch continues the hash chain. The first batch always does,
// because the log has no earlier batch to compare it with.
func (s *scanner) continuesChain(h header) bool {
	return len(s.batches) == 0 || h.chain == s.lastHeader().checksum
}

// accept adopts a batch and returns the position after it.
func (s *scanner) accept(c scannedBatch) place {
	s.syncedThrough = max(s.syncedThrough, c.h.syncedThrough)
	boot := c.h.incarnation
	s.syncedThroughByBoot[boot] = max(s.syncedThroughByBoot[boot], c.h.syncedThrough)
	s.adopt(c)
	c.records, c.body = nil, nil
	s.batches = append(s.batches, &c)
	s.nextSequence++
	return place{c.at.file, c.at.offset + int64(c.h.size)}
}

// reportDamagedParts records the parts of an adopted batch that fail their checksums. They count as
// corruption if the boot that wrote the batch has synced it, and otherwise as a torn write.
//
// The sync of a later boot proves nothing. For example, boot 1 tears a body of batch 5. Boot 2
// adopts the batch, syncs it, and says so in batch 6. The body has never been intact on the disk.
func (s *scanner) reportDamagedParts(c *scannedBatch) {
	reason := Corrupt
	if c.h.sequence > s.syncedThroughByBoot[c.h.incarnation] {
		reason = TornTail
	}
	ends, size := int64(indexSize(int(c.h.records))), int64(c.h.size)
	if !c.frontValid {
		s.discard(c.at, c.at.offset+ends, reason)
	}
	if c.damagedBodies != nil {
		s.discard(place{c.at.file, c.at.offset + ends}, c.at.offset+size-ends, reason)
	}
	if !c.backValid {
		s.discard(place{c.at.file, c.at.offset + size - ends}, c.at.offset+size, reason)
	}
}

// discard adds a range to the report. It extends the previous range if the two touch and have the
// same reason.
func (s *scanner) discard(from place, to int64, reason Reason) {
	name := s.files[from.file].name
	if n := len(s.discarded); n > 0 {
		last := &s.discarded[n-1]
		if last.File == name && last.Offset+last.Bytes == from.offset && last.Reason == reason {
			last.Bytes = to - last.Offset
			return
		}
	}
	s.discarded = append(s.discarded, Discard{
		File: name, Offset: from.offset, Bytes: to - from.offset, Reason: reason,
	})
}

// batchAt finds the batch that starts at a position, by its front index or else by its back index.
func (s *scanner) batchAt(at place) (scannedBatch, bool, error) {
	b, err := s.reader.load(at.file)
	if err != nil || at.offset >= int64(len(b)) {
		return scannedBatch{}, false, err
	}
	b = b[at.offset:]
	if c, ok := s.decodeIntact(b, at); ok {
		return c, true, nil
	}
	if h, records, ok := decodeFront(b); ok && s.isInPlace(h, at) {
		c := scannedBatch{at: at, h: h, records: records, frontValid: true}
		c.backValid = indexesMatch(b[:h.size], len(records))
		return s.verifyBodies(c, b[:h.size])
	}
	for end := 2 * SectorBytes; end <= len(b); end += SectorBytes {
		if !hasMagic(b[end-headerBytes:]) {
			continue
		}
		h, records, ok := decodeBack(b[:end])
		if ok && int(h.size) == end && s.isInPlace(h, at) {
			return s.verifyBodies(scannedBatch{at: at, h: h, records: records, backValid: true}, b[:end])
		}
	}
	return scannedBatch{}, false, nil
}

// decodeIntact is the fast path. It reads the batch at the start of b in one pass, if the batch has
// a checksum of the whole and everything but possibly its back index verifies.
func (s *scanner) decodeIntact(b []byte, at place) (scannedBatch, bool) {
	h, ok := decodeHeader(b, len(b))
	if !ok || h.checksumWhole == 0 || !s.isInPlace(h, at) {
		return scannedBatch{}, false
	}
	b = b[:h.size]
	end := indexSize(int(h.records))
	records, bodies, ok := parseIndex(h, b[headerBytes:end])
	if !ok || checksum64(b[headerBytes:end+bodies]) != h.checksumWhole {
		return scannedBatch{}, false
	}
	if !allZero(b[end+bodies : len(b)-end]) {
		return scannedBatch{}, false
	}
	return scannedBatch{
		at: at, h: h, records: records, frontValid: true, backValid: indexesMatch(b, len(records)),
		body: b[end : len(b)-end],
	}, true
}

func indexesMatch(b []byte, records int) bool {
	end := indexSize(records)
	return string(b[:headerBytes]) == string(b[len(b)-headerBytes:]) &&
		string(b[headerBytes:end]) == string(b[len(b)-end:len(b)-headerBytes])
}

// isInPlace reports whether a batch is at the file and offset that its header records.
func (s *scanner) isInPlace(h header, at place) bool {
	return h.fileFirst == s.files[at.file].first && h.offset == at.offset
}

// verifyBodies checks each body's checksum. It rejects the whole batch if a state record is
// damaged.
func (s *scanner) verifyBodies(c scannedBatch, b []byte) (scannedBatch, bool, error) {
	ends, bodies := indexSize(len(c.records)), 0
	c.body = b[ends : len(b)-ends]
	for _, x := range c.records {
		bodies += int(x.size)
	}
	padded := allZero(c.body[bodies:])
	absent, at, whole := make([]bool, len(c.records)), 0, true
	for i, x := range c.records {
		absent[i] = !verifies(c.body[at:at+int(x.size)], x.checksumBody, x.Checksum)
		if absent[i] && x.Kind == KindState {
			return scannedBatch{}, false, nil
		}
		whole = whole && !absent[i]
		at += int(x.size)
	}
	if !s.servesTorn && (!whole || !padded) {
		c.damagedBodies = absent
	}
	return c, true, nil
}

// findResumePoint finds the batch at which the log continues after an unreadable range. That is the
// first readable batch B for which B itself, or a batch chained to B, records the batch before B as
// synced. Such a record shows that the range was once durable, so the damage is corruption and not
// a torn write.
//
// For example, batch 5 is unreadable, and batches 6 and 7 are intact:
//
//   - If batch 7 says "synced through 5", then batch 5 was corrupted, and the log resumes at batch
//     6.
//   - If both say "synced through 4", a power loss may have torn batch 5. The log ends after batch
//     4, and batches 6 and 7 are orphaned.
//
// Source: R14; Disk!Skip.
func (s *scanner) findResumePoint(from place) (scannedBatch, bool, error) {
	var all []scannedBatch
	for i := from.file; i < len(s.files); i++ {
		found, err := s.laterBatches(from)
		if err != nil {
			return scannedBatch{}, false, err
		}
		all = append(all, found...)
		from = place{file: i + 1}
	}
	slices.SortStableFunc(all, func(a, b scannedBatch) int {
		return cmp.Compare(a.h.sequence, b.h.sequence)
	})
	for _, c := range all {
		if provesGapSynced(all, c) {
			return s.batchAt(c.at) // Read it again, this time with its bodies.
		}
	}
	return scannedBatch{}, false, nil
}

// provesGapSynced reports whether c, or a later batch of all that is chained to c, records the
// batch before c as synced.
func provesGapSynced(all []scannedBatch, c scannedBatch) bool {
	for at := c; ; {
		if at.h.syncedThrough >= c.h.sequence-1 {
			return true
		}
		i := slices.IndexFunc(all, func(d scannedBatch) bool {
			return d.h.sequence == at.h.sequence+1 && d.h.chain == at.h.checksum
		})
		if i < 0 {
			return false
		}
		at = all[i]
	}
}

// laterBatches returns the readable batches of one file, from a position on, whose sequence numbers
// are above nextSequence. They are the candidates for resuming after a gap.
func (s *scanner) laterBatches(from place) ([]scannedBatch, error) {
	b, err := s.reader.load(from.file)
	if err != nil {
		return nil, err
	}
	var all []scannedBatch
	for offset := from.offset; offset < int64(len(b)); {
		back := min(offset+SectorBytes-headerBytes, int64(len(b)))
		if !hasMagic(b[offset:]) && !hasMagic(b[back:]) {
			offset += SectorBytes
			continue
		}
		c, found := s.batchInSector(b, place{from.file, offset})
		if !found {
			offset += SectorBytes
			continue
		}
		if c.h.sequence > s.nextSequence && !s.isBeyondFrontier(c.h) {
			all = append(all, c)
		}
		offset = c.at.offset + int64(c.h.size)
	}
	return all, nil
}

// batchInSector finds a batch that starts in a sector, or that ends in it and has lost its front
// index. It returns only the place and the header.
func (s *scanner) batchInSector(b []byte, at place) (scannedBatch, bool) {
	end := at.offset + SectorBytes
	if end > int64(len(b)) {
		return scannedBatch{}, false
	}
	if h, records, ok := decodeFront(b[at.offset:]); ok && s.isInPlace(h, at) {
		return scannedBatch{at: at, h: h}, statesVerify(records, b[at.offset:])
	}
	h, records, ok := decodeBack(b[:end])
	if start := end - int64(h.size); ok && s.isInPlace(h, place{at.file, start}) {
		return scannedBatch{at: place{at.file, start}, h: h}, statesVerify(records, b[start:])
	}
	return scannedBatch{}, false
}

// statesVerify reports whether the state records of the batch at the start of b are intact. Its
// other bodies do not decide whether the log can resume there.
func statesVerify(records []indexEntry, b []byte) bool {
	b = b[indexSize(len(records)):]
	for i := range records {
		x := &records[i]
		if x.Kind == KindState && !verifies(b[:x.size], x.checksumBody, x.Checksum) {
			return false
		}
		b = b[x.size:]
	}
	return true
}

func (s *scanner) recordGap(from, to place) error {
	s.damaged, s.firstMissing = true, cmp.Or(s.firstMissing, s.nextSequence)
	s.gaps, s.filesWithDamage = append(s.gaps, from), append(s.filesWithDamage, to.file)
	for ; from.file < to.file; from = (place{file: from.file + 1}) {
		b, err := s.reader.load(from.file)
		if err != nil {
			return err
		}
		if from.offset < int64(len(b)) {
			s.discard(from, int64(len(b)), Corrupt)
		}
	}
	if from.offset < to.offset {
		s.discard(from, to.offset, Corrupt)
	}
	return nil
}
