package statefile_test

import (
	"bytes"
	"context"
	"encoding/hex"
	"io"
	"path"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/statefile"
)

const blockBytes = 16

func newStore() (statefile.Store, *memdisk.Disk) {
	disk := memdisk.New(1)
	return statefile.Store{Disk: disk}, disk
}

func stateOf(size int) []byte {
	state := make([]byte, size)
	for i := range state {
		state[i] = byte(i)
	}
	return state
}

func write(s statefile.Store, op wire.Op, state []byte) (*statefile.Manifest, error) {
	header := statefile.Header{BlockBytes: blockBytes, Op: op, LogBytes: 3, Position: 4}
	return s.Write(context.Background(), statefile.Manifest{Header: header}, func(w io.Writer) error {
		_, _ = w.Write(state) // A careless state machine drops the error.
		return nil
	})
}

func TestStateOfAnySizeSurvivesAPowerLossAndATransfer(t *testing.T) {
	t.Parallel()
	for size := range 10 * blockBytes {
		sender, senderDisk := newStore()
		written, err := write(sender, 7, stateOf(size))
		require.NoError(t, err)
		senderDisk.PowerLoss(nil)
		m, err := statefile.Decode(written.Encode())
		require.NoError(t, err)

		receiver, receiverDisk := newStore()
		for at := int64(0); at < m.Bytes; at += blockBytes {
			block, err := sender.ReadBlock(&m, at, nil)
			require.NoError(t, err)
			require.NoError(t, receiver.Receive(&m, at, block))
		}
		require.NoError(t, receiver.Install(&m))
		receiverDisk.PowerLoss(nil)
		read, err := io.ReadAll(receiver.NewReader(&m))
		require.NoError(t, err)
		require.Equal(t, stateOf(size), read)
	}
}

func TestEachCorruptByteIsFoundBeforeItIsUsed(t *testing.T) {
	t.Parallel()
	state := stateOf(2*blockBytes + 1)
	for at := range int64(len(state)) {
		s, disk := newStore()
		m, err := write(s, 7, state)
		require.NoError(t, err)
		require.NoError(t, disk.FlipBits(s.Path(m), at, 1))
		disk.DropCache()
		read, err := io.ReadAll(s.NewReader(m))
		require.ErrorIs(t, err, statefile.ErrCorrupt)
		start := at - at%blockBytes
		require.Equal(t, state[:start], read)

		block := bytes.Clone(state[start:min(start+blockBytes, m.Bytes)])
		block[at-start]++
		require.ErrorIs(t, s.Receive(m, start, block), statefile.ErrCorrupt)
	}
}

func TestFullDiskFailsAWritingWhoseFunctionIgnoresErrors(t *testing.T) {
	t.Parallel()
	s, disk := newStore()
	disk.Limit(1)
	_, err := write(s, 7, stateOf(1<<16))
	require.ErrorIs(t, err, storage.ErrFull)
}

func TestTrimKeepsOnlyTheStatesOfSnapshotsAndPins(t *testing.T) {
	t.Parallel()
	s, disk := newStore()
	var names []string
	for op := range wire.Op(3) {
		m, err := write(s, op+1, stateOf(1))
		require.NoError(t, err)
		names = append(names, path.Base(s.Path(m)))
	}
	failed := statefile.Manifest{Header: statefile.Header{BlockBytes: blockBytes, Op: 4}}
	_, err := s.Write(t.Context(), failed, func(io.Writer) error { return io.ErrShortWrite })
	require.ErrorIs(t, err, io.ErrShortWrite)
	_, err = disk.Create(path.Join(datadir.Snapshots(0), "00000000000000000003.snapshot"))
	require.NoError(t, err)

	require.NoError(t, s.Trim([]wire.Op{1}, false))
	left, err := disk.List(datadir.Segments(0))
	require.NoError(t, err)
	assert.Equal(t, []string{names[0], names[2]}, left)
}

func TestManifestKeepsItsLayoutAndRefusesOthers(t *testing.T) {
	t.Parallel()
	s, _ := newStore()
	m, err := write(s, 7, stateOf(2))
	require.NoError(t, err)
	stored := m.Encode()
	assert.Equal(t, "5653534601000000"+"1000000000000000"+"0700000000000000"+"0200000000000000"+
		"0300000000000000"+"0400000000000000"+"7b7015bb92cf0b318037702a6cdd81de",
		hex.EncodeToString(stored))
	for size := range stored {
		_, err := statefile.Decode(stored[:size])
		require.Error(t, err, "%d bytes", size)
	}
	stored[4] = 4
	_, err = statefile.Decode(stored)
	require.ErrorContains(t, err, "version 4, expected 1 to 3")

	omitted := statefile.Manifest{Header: statefile.Header{BlockBytes: 1}, Index: 5, Omitted: true}
	stored = omitted.Encode()
	assert.Equal(t, "5653534602000000"+"0100000000000000"+strings.Repeat("00", 32)+
		"0500000000000000"+"0100000000000000", hex.EncodeToString(stored))
	decoded, err := statefile.Decode(stored)
	require.NoError(t, err)
	assert.Equal(t, stored, decoded.Encode())

	omitted.First = statefile.FirstState{
		Basis: statefile.BasisSnapshot, Sum: wire.Checksum{Lo: 6}, Version: wire.Checksum{Hi: 7},
	}
	assert.Equal(t, "5653534603000000"+hex.EncodeToString(stored[8:])+"0300000000000000"+
		"0600000000000000"+strings.Repeat("00", 16)+"0700000000000000",
		hex.EncodeToString(omitted.Encode()))
	decoded, err = statefile.Decode(omitted.Encode())
	require.NoError(t, err)
	assert.Equal(t, omitted.First, decoded.First)
}

// A node that has fetched the first state exports it again with the header of that checkpoint.
func TestAStateCanBeWrittenWithTheHeaderOfAnother(t *testing.T) {
	t.Parallel()
	s, _ := newStore()
	fetched, err := write(s, 7, stateOf(5))
	require.NoError(t, err)
	state := stateOf(2 * blockBytes)
	exported, err := s.Write(t.Context(), statefile.Manifest{Header: fetched.Header},
		func(w io.Writer) error { _, err := w.Write(state); return err })
	require.NoError(t, err)
	read, err := io.ReadAll(s.NewReader(exported))
	require.NoError(t, err)
	assert.Equal(t, state, read)
}
