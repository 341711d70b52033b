package wal

import (
	"bytes"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

// The tests in this file give the scanner files that are built batch by batch, so that each of its
// decisions is tried on both sides of its condition.

// testBatchBytes is the size of the batches of [batchOf].
const testBatchBytes = 2 * SectorBytes

func testPrepare(op wire.Op, bodyBytes int) Record {
	return Record{
		Head: Head{Kind: KindPrepare, Group: 1, Op: op, Checksum: wire.Checksum{Lo: 2, Hi: 2}},
		Body: bytes.Repeat([]byte{'x'}, bodyBytes),
	}
}

// batchOf encodes a batch with two small prepares.
func batchOf(h header) (header, []byte) {
	records := []Record{testPrepare(1, 10), testPrepare(2, 10)}
	return encode(h, records, make([]byte, testBatchBytes))
}

// chainOf returns a file with batches from 1 on. Each argument is the syncedThrough of one batch.
func chainOf(syncedThrough ...Sequence) []byte {
	var content, batch []byte
	var h header
	for _, synced := range syncedThrough {
		h, batch = batchOf(header{
			sequence: h.sequence + 1, syncedThrough: synced, chain: h.checksum,
			fileFirst: 1, offset: int64(len(content)),
		})
		content = append(content, batch...)
	}
	return content
}

// batchIn returns the bytes of one batch in a file of [chainOf].
func batchIn(content []byte, sequence int) []byte {
	return content[(sequence-1)*testBatchBytes:][:testBatchBytes]
}

// scannerOf returns a scanner for one file that begins with the batch first.
func scannerOf(t *testing.T, first Sequence, content []byte) *scanner {
	t.Helper()
	f, err := memdisk.New(1).Create(liveName(first))
	require.NoError(t, err)
	_, err = f.WriteAt(content, 0)
	require.NoError(t, err)
	s := &scanner{files: []liveFile{{f, liveName(first), first}}, adopt: func(scannedBatch) {}}
	s.reader = newReader(s.files)
	return s
}

func sequencesOf(batches []*scannedBatch) (all []Sequence) {
	for _, b := range batches {
		all = append(all, b.h.sequence)
	}
	return all
}

func TestTheFastPathTakesOnlyAnIntactBatchInItsOwnPlace(t *testing.T) {
	t.Parallel()
	s := scannerOf(t, 1, nil)
	accepts := func(h header, damagedByte int) bool {
		_, b := batchOf(h)
		if damagedByte > 0 {
			b[damagedByte] ^= 1
		}
		_, ok := s.decodeIntact(b, place{})
		return ok
	}
	own := header{sequence: 1, fileFirst: 1}
	assert.True(t, accepts(own, 0))
	assert.True(t, accepts(own, testBatchBytes-1), "the back index may be damaged")
	assert.False(t, accepts(header{sequence: 1, fileFirst: 2}, 0), "another file")
	assert.False(t, accepts(header{sequence: 1, fileFirst: 1, offset: SectorBytes}, 0))
	assert.False(t, accepts(own, offsetChecksum), "the header")
	assert.False(t, accepts(own, headerBytes), "the index")
	assert.False(t, accepts(own, indexSize(2)+19), "the last byte of the bodies")
	assert.False(t, accepts(own, indexSize(2)+20), "the padding")
}

func TestOnlyBatchesAfterTheMissingOneCanResumeTheLog(t *testing.T) {
	t.Parallel()
	s := scannerOf(t, 1, chainOf(0, 1, 2, 3))
	s.nextSequence = 2
	sequences := func() (all []Sequence) {
		later, err := s.laterBatches(place{})
		require.NoError(t, err)
		for _, b := range later {
			all = append(all, b.h.sequence)
		}
		return all
	}
	assert.Equal(t, []Sequence{3, 4}, sequences())
	s.stopsAtFrontier, s.frontier = true, 3
	assert.Equal(t, []Sequence{3}, sequences())
}

// R14: batch 2 is lost.
func TestAGapIsSkippedOnlyIfALaterBatchRecordsItAsSynced(t *testing.T) {
	t.Parallel()
	corrupt := Discard{Offset: testBatchBytes, Bytes: testBatchBytes, Reason: Corrupt}
	orphans := Discard{
		Offset: 2 * testBatchBytes, Bytes: 2 * testBatchBytes, Reason: Orphaned,
		Records: 4, BodyBytes: 40,
	}
	for name, tc := range map[string]struct {
		content []byte
		adopted []Sequence
		gap     Sequence
		discard Discard
	}{
		"by the next batch": {chainOf(0, 1, 2, 2), []Sequence{1, 3, 4}, 2, corrupt},
		"by a later batch":  {chainOf(0, 1, 1, 2), []Sequence{1, 3, 4}, 2, corrupt},
		"by no batch":       {chainOf(0, 1, 1, 1), []Sequence{1}, 0, orphans},
		"by a batch of another chain": {
			slices.Concat(chainOf(0, 1, 1), batchIn(chainOf(0, 0, 0, 2), 4)), []Sequence{1}, 0, orphans,
		},
	} {
		clear(batchIn(tc.content, 2))
		s := scannerOf(t, 1, tc.content)
		require.NoError(t, s.run())
		tc.discard.File = liveName(1)
		assert.Equal(t, tc.adopted, sequencesOf(s.batches), name)
		assert.Equal(t, []Discard{tc.discard}, s.discarded, name)
		assert.Equal(t, tc.gap, s.firstMissing, name)
		assert.Equal(t, tc.gap == 0, s.eraseTail, name)
		assert.True(t, s.damaged, name)
	}
}

func TestEachDamagedPartOfABatchIsReportedExactly(t *testing.T) {
	t.Parallel()
	const ends = headerBytes + 2*indexBytes
	for _, part := range []Discard{
		{Offset: 0, Bytes: ends},
		{Offset: ends, Bytes: testBatchBytes - 2*ends},
		{Offset: testBatchBytes - ends, Bytes: ends},
	} {
		for synced, reason := range []Reason{TornTail, Corrupt} {
			content := chainOf(0, Sequence(synced))
			content[part.Offset] ^= 1
			s := scannerOf(t, 1, content)
			require.NoError(t, s.run())
			part.File, part.Reason = liveName(1), reason
			assert.Equal(t, []Discard{part}, s.discarded)
			assert.Len(t, s.batches, 2)
			assert.False(t, s.damaged, "the ops of the batch are still known")
		}
	}
}

func TestAnUnadoptedBatchIsClassifiedByItsPlaceAndSequence(t *testing.T) {
	t.Parallel()
	s, chain := scannerOf(t, 5, nil), wire.Checksum{Lo: 9}
	s.nextSequence, s.batches = 7, []*scannedBatch{{h: header{checksum: chain}}}
	for h, want := range map[header]Reason{
		{fileFirst: 4}:                            StaleRecycled,
		{fileFirst: 5, offset: SectorBytes}:       Misdirected,
		{fileFirst: 6}:                            Misdirected,
		{fileFirst: 5, sequence: 8}:               Orphaned,
		{fileFirst: 5, sequence: 7, chain: chain}: TornTail,
		{fileFirst: 5, sequence: 7}:               ForeignIncarnation,
		{fileFirst: 5, sequence: 6, chain: chain}: ForeignIncarnation,
	} {
		assert.Equal(t, want, s.classifyBatch(h, place{}), "%+v", h)
	}
}

func TestAFileThatEndsAtItsLastBatchIsTruncatedUnlessItIsFull(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		zeros     int
		fileBytes int64
		truncated bool
	}{
		{0, testBatchBytes, false},
		{0, testBatchBytes + SectorBytes, true},
		{SectorBytes, 4 * testBatchBytes, false},
	} {
		s := scannerOf(t, 1, append(chainOf(0), make([]byte, tc.zeros)...))
		require.NoError(t, s.run())
		require.NoError(t, s.detectTruncation(tc.fileBytes))
		assert.Equal(t, tc.truncated, s.damaged, "%+v", tc)
		assert.Equal(t, tc.truncated, s.eraseTail, "%+v", tc)
	}
}

func TestOnlyAFirstFileMayBeEmpty(t *testing.T) {
	t.Parallel()
	for first, damaged := range map[Sequence]bool{1: false, 2: true} {
		s := scannerOf(t, first, make([]byte, testBatchBytes))
		require.NoError(t, s.run())
		assert.Equal(t, damaged, s.damaged)
		assert.Equal(t, damaged, s.eraseTail)
	}
}

func TestOnlySmallIntactRecordsShareOneChecksum(t *testing.T) {
	t.Parallel()
	shared := func(records ...Record) bool {
		h, _ := encode(header{sequence: 1}, records, make([]byte, 3*smallRecordBytes))
		return h.checksumWhole != 0
	}
	small, lost := testPrepare(1, smallRecordBytes), testPrepare(2, 0)
	lost.ChecksumBody = checksumLost
	assert.True(t, shared())
	assert.True(t, shared(small, small))
	assert.False(t, shared(small))
	assert.False(t, shared(small, testPrepare(2, smallRecordBytes+1)))
	assert.False(t, shared(lost, small))
}

func TestABatchIsTheFewestSectorsThatKeepItsIndexesApart(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ records, bodies, sectors int }{
		{0, 0, 2}, {1, 640, 2}, {1, 641, 3}, {6, 0, 2}, {7, 0, 4}, {7, 896, 4}, {7, 897, 5},
	} {
		assert.Equal(t, tc.sectors*SectorBytes, batchSize(tc.records, tc.bodies), "%+v", tc)
	}
}

func TestAHeaderIsPlausibleOnlyIfItsIndexesFit(t *testing.T) {
	t.Parallel()
	assert.True(t, header{records: 6, size: 1024}.plausible(1024))
	assert.False(t, header{records: 7, size: 1024}.plausible(1024))
	assert.False(t, header{records: 6, size: 1024}.plausible(1023))
	assert.False(t, header{size: 1023}.plausible(1024))
}
