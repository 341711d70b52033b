package wal

import (
	"io"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

// The tests in this file try each limit of a log just below and just above its value.

const testFileBytes = 8 << 10

func smallConfig() Config {
	return Config{
		Directory: "wal", FileBytes: testFileBytes, FilesMax: 4, RecordsMax: 100,
		Incarnation: wire.Uint128{Lo: 1},
	}
}

func openSmall(t *testing.T, config Config) *Log {
	t.Helper()
	l, _, err := Open(memdisk.New(1), config)
	require.NoError(t, err)
	return l
}

func mustAppend(t *testing.T, l *Log, records ...Record) {
	t.Helper()
	_, err := l.Append(records...)
	require.NoError(t, err)
}

// fillingFile returns a prepare whose batch is as large as a file.
func fillingFile(op wire.Op) Record { return testPrepare(op, testFileBytes-2*indexSize(1)) }

func testState(bodyBytes int) Record {
	return Record{Head: Head{Kind: KindState, Group: 1}, Body: make([]byte, bodyBytes)}
}

// logWith returns a log that has only the counts of files and records.
func logWith(files, records int) *Log {
	l := &Log{config: smallConfig(), records: records}
	for range files {
		l.files = append(l.files, &file{})
	}
	return l
}

func TestOnlyTheNamesOfALogAreListed(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]*listing{
		"0000000000000001.wal":     {live: []Sequence{1}},
		"00000000000000ab.wal":     {live: []Sequence{0xab}},
		"0000000000000001.dropped": {dropped: []Sequence{1}},
		"0000000000000000.spare":   {spares: []string{"0000000000000000.spare"}},
		"new.tmp":                  {},
		"0000000000000000.wal":     nil,
		"0000000000000000.dropped": nil,
		"00000000000000AB.wal":     nil,
		"000000000000000g.wal":     nil,
		"1.wal":                    nil,
		"0000000000000001":         nil,
	} {
		l := &Log{disk: memdisk.New(1), config: smallConfig()}
		_, err := l.disk.Create(l.path(name))
		require.NoError(t, err)
		found, err := l.listFiles()
		if want == nil {
			assert.ErrorContains(t, err, "is not a log file", name)
			continue
		}
		require.NoError(t, err, name)
		assert.Equal(t, *want, found, name)
		assert.Equal(t, uint64(len(found.spares)), l.spareNext, name)
	}
}

func TestAConfigurationIsCheckedAtItsLimits(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		fileBytes      int64
		files, records int
		valid          bool
	}{
		{2048, 2, 1, true},
		{1 << 30, 2, 1, true},
		{1536, 2, 1, false},
		{2049, 2, 1, false},
		{1<<30 + SectorBytes, 2, 1, false},
		{2048, 1, 1, false},
		{2048, 2, 0, false},
	} {
		c := smallConfig()
		c.FileBytes, c.FilesMax, c.RecordsMax = tc.fileBytes, tc.files, tc.records
		assert.Equal(t, tc.valid, c.check() == nil, "%+v", tc)
	}
}

func TestPressureBeginsAtHalfAndBrimmingAtTheLastFileOrQuarter(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		files, records    int
		pressed, brimming bool
	}{
		{2, 50, false, false},
		{3, 0, true, false},
		{4, 0, true, true},
		{1, 51, true, false},
		{1, 75, true, false},
		{1, 76, true, true},
	} {
		l := logWith(tc.files, tc.records)
		assert.Equal(t, tc.pressed, l.Pressed(), "%+v", tc)
		assert.Equal(t, tc.brimming, l.Brimming(), "%+v", tc)
	}
}

func TestAMoveIsDueOnlyIfItFreesEnough(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		files, liveBatches int // Each live batch has a quarter of a file.
		offset             int64
		diskFull, tight    bool
	}{
		"far from full":                {files: 3},
		"a quarter is garbage":         {files: 4, liveBatches: 9, tight: true},
		"less is garbage":              {files: 4, liveBatches: 10},
		"half of the reserve is used":  {files: 5, liveBatches: 16, offset: testFileBytes / 2},
		"more of the reserve is used":  {5, 16, testFileBytes/2 + 1, false, true},
		"the last file is no reserve":  {files: 4, liveBatches: 16, offset: testFileBytes},
		"half of the last spare holds": {files: 2, liveBatches: 2, diskFull: true, tight: true},
		"it would need more":           {files: 2, liveBatches: 3, diskFull: true},
		"the only file cannot move":    {files: 1, diskFull: true},
	} {
		l := logWith(tc.files, 0)
		l.offset, l.diskFull, l.states = tc.offset, tc.diskFull, map[wire.GroupID]newestState{}
		for group := range wire.GroupID(tc.liveBatches) {
			l.states[group] = newestState{bytes: uint32(testFileBytes/4 - 2*indexSize(1))}
		}
		assert.Equal(t, tc.tight, l.Tight(nil), name)
	}
}

func TestTheLiveSizeHasUncoveredOpsAndTheNewestStateRecord(t *testing.T) {
	t.Parallel()
	l := openSmall(t, smallConfig())
	mustAppend(t, l, testPrepare(1, 100), testPrepare(2, 200), testState(5000))
	mustAppend(t, l, testPrepare(3, 1000), testState(0))
	const small, ownBatch, state = 2 * indexBytes, 3 * SectorBytes, 2 * SectorBytes
	for checkpoint, want := range map[wire.Op][2]int{
		0:    {100 + small + 200 + small + ownBatch + state, 4},
		1:    {200 + small + ownBatch + state, 3},
		3:    {state, 1},
		Gone: {0, 0},
	} {
		bytes, records := l.liveSize(l.files, map[wire.GroupID]wire.Op{1: checkpoint})
		assert.Equal(t, want, [2]int{int(bytes), records}, "checkpoint %d", checkpoint)
	}
}

func TestEachKindOfBatchHasItsOwnLimitOfFiles(t *testing.T) {
	t.Parallel()
	l, large := openSmall(t, smallConfig()), testState(len(fillingFile(1).Body))
	for op := range wire.Op(3) {
		mustAppend(t, l, fillingFile(op+1))
	}
	sequence, err := l.Append(testPrepare(4, 0))
	require.ErrorIs(t, err, ErrFull)
	assert.Zero(t, sequence)
	mustAppend(t, l, large)
	_, err = l.Append(large)
	require.ErrorIs(t, err, ErrFull)
	_, err = l.AppendAwaited(large)
	require.NoError(t, err)
	assert.Equal(t, 6, l.Files())
	_, err = l.Append(testState(len(large.Body) + 1))
	assert.ErrorIs(t, err, ErrTooLarge)
}

func TestAFileEndsAtAQuarterOfTheIndexAndPreparesAtAllOfIt(t *testing.T) {
	t.Parallel()
	config := smallConfig()
	config.RecordsMax, config.FilesMax = 8, 10
	l := openSmall(t, config)
	for i, files := range []int{1, 1, 2, 2, 3, 3, 4, 4} {
		mustAppend(t, l, testPrepare(wire.Op(i+1), 0))
		assert.Equal(t, files, l.Files())
	}
	_, err := l.Append(testPrepare(9, 0))
	require.ErrorIs(t, err, ErrFull)
	mustAppend(t, l, testState(0))
	assert.Equal(t, 4, l.Files())
}

func TestReleasesAndSparesStayWithinTheirBounds(t *testing.T) {
	t.Parallel()
	config := smallConfig()
	config.FilesMax, config.ReleaseMax = 20, 6
	l := openSmall(t, config)
	for op := range wire.Op(9) {
		mustAppend(t, l, fillingFile(op+1))
	}
	mustAppend(t, l, testState(0))
	require.NoError(t, l.Sync())
	for _, want := range []int{6, 4, 0} {
		released, err := l.Release(map[wire.GroupID]wire.Op{1: 9})
		require.NoError(t, err)
		assert.Equal(t, want, released)
	}
	for spares := sparesMax; spares >= sparesKept; spares-- {
		require.Len(t, l.spares, spares)
		freed, err := l.MakeRoom()
		require.NoError(t, err)
		assert.Equal(t, spares > sparesKept, freed == testFileBytes)
	}
}

func TestBatchesAreLargeIfTheirMeanInTheLastFileIs(t *testing.T) {
	t.Parallel()
	l := &Log{newest: header{fileFirst: 5, sequence: 7}, offset: 3 * largeBatchBytes}
	assert.False(t, l.hasLargeBatches())
	l.offset++
	assert.True(t, l.hasLargeBatches())
}

func TestTheBufferIsKeptUnlessABatchIsHuge(t *testing.T) {
	t.Parallel()
	var l Log
	for _, tc := range []struct{ bytes, kept int }{
		{1024, 2048},
		{2048, 2048},
		{bufferBytesMax + SectorBytes, 2048},
		{largeBatchBytes, 2 << 20},
		{2 << 20, 2 << 20},
		{2<<20 + SectorBytes, 4 << 20},
		{largeBatchBytes, 4 << 20},
		{bufferBytesMax, bufferBytesMax},
	} {
		assert.Len(t, l.buffer(tc.bytes), tc.bytes)
		assert.Len(t, l.batchBuffer, tc.kept)
	}
}

func TestAClosedLogRefusesWorkAndKeepsAnEarlierFailure(t *testing.T) {
	t.Parallel()
	closed, failed := openSmall(t, smallConfig()), openSmall(t, smallConfig())
	cause := failed.poison(io.ErrShortWrite)
	require.NoError(t, closed.Close())
	require.NoError(t, failed.Close())
	require.ErrorIs(t, closed.Sync(), ErrPoisoned)
	assert.ErrorIs(t, failed.Sync(), cause)
}

// The count guards against a leak: a release panics if it exceeds the number of records.
func TestTheIndexCountsEachOpOnce(t *testing.T) {
	t.Parallel()
	x := index{pages: map[pageKey]*page{}}
	x.add(1, 5, position{1, 0})
	x.add(1, 5, position{1, 1})
	x.add(1, 6, position{1, 2})
	x.remove(1, 5, position{1, 0})
	assert.Equal(t, 2, x.ops)
	x.remove(1, 5, position{1, 1})
	assert.Equal(t, 1, x.ops)
}
