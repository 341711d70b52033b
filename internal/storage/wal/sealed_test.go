package wal_test

import (
	"bytes"
	"path"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// sealed is the record of a prepare whose frame carries the checksums.
func sealed(op wire.Op, size int) wal.Record {
	p := wire.Prepare{Header: wire.PrepareHeader{Group: 1, Op: op}, Body: prepare(1, op, size).Body}
	p.Seal()
	return wal.Record{
		Head: wal.Head{Kind: wal.KindPrepare, Group: 1, Op: op, Checksum: p.Header.Checksum},
		Body: wire.Encode(&p), ChecksumBody: p.Header.Checksum,
	}
}

func TestEveryByteOfASealedRecordIsGuarded(t *testing.T) {
	t.Parallel()
	disk, record := memdisk.New(1), sealed(1, 40)
	l, _ := open(t, disk, 1)
	store(t, l, record)
	start := bytes.Index(disk.Contents(firstFile, false), record.Body)
	require.Positive(t, start)
	for i, b := range record.Body {
		overwrite(t, disk, firstFile, int64(start+i), []byte{b ^ 1})
		_, err := l.Read(1, record.ID())
		require.ErrorIs(t, err, wal.ErrDamaged, "byte %d", i)
		overwrite(t, disk, firstFile, int64(start+i), []byte{b})
	}
	require.NoError(t, l.Close())
	l, report := open(t, disk, 2)
	requireHolds(t, l, report, record)
}

// A build that knows only version 2 looks at the first batch of each file. It would take later
// batches of version 3 in the same file for damage, and erase them.
func TestAFileOfVersion2IsFilledInThatVersion(t *testing.T) {
	t.Parallel()
	disk, l := fresh(t)
	require.NoError(t, l.Close())
	first := bytes.Clone(disk.Contents(firstFile, false)[:1024]) // The boot's empty batch.
	for _, header := range [][]byte{first, first[1024-128:]} {
		header[3] = '2'
		reseal(header, wire.ChecksumOf(header[:112]))
	}
	overwrite(t, disk, firstFile, 0, first)

	l, _ = open(t, disk, 2)
	var records []wal.Record
	for op := wire.Op(1); l.Files() < 2; op++ {
		records = append(records, sealed(op, 3000))
		store(t, l, records[op-1])
	}
	second, _, _ := l.NewestPlace()
	require.NoError(t, l.Close())
	old := disk.Contents(firstFile, false)
	assert.NotContains(t, string(old), "VSJ3")
	assert.Contains(t, string(old), string(sumOf(records[0].Body)))
	assert.Equal(t, "VSJ3", string(disk.Contents(path.Join(directory, second), false)[:4]))
	l, report := open(t, disk, 3)
	requireHolds(t, l, report, records...)
}
