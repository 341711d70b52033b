package segment_test

import (
	"bytes"
	"path"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/segment"
)

// Whatever a segment and its index hold: Check refuses what Open does; what is read was written.
func FuzzOpen(f *testing.F) {
	source := memdisk.New(1)
	l, want := filled(f, source, 3)
	log, index := content(f, source, firstLog), content(f, source, firstIndex)
	f.Add(log, index)
	f.Add(log[:len(log)-1], index)
	f.Add(bytes.Repeat(log, 2), index[:9])
	f.Fuzz(func(t *testing.T, log, index []byte) {
		disk := memdisk.New(1)
		for name, p := range map[string][]byte{firstLog: log, firstIndex: index} {
			require.NoError(t, storage.WriteFile(disk, path.Join(directory, name), p))
		}
		checked := segment.Check(disk, config, l.Mark())
		got, _, err := segment.Open(disk, config, l.Mark())
		require.Equal(t, err == nil, checked == nil)
		if err == nil {
			err = got.Scan(func(segment.Batch) bool { return true })
		}
		if err != nil {
			require.ErrorAs(t, err, new(*segment.LostError))
			return
		}
		require.Equal(t, want, scan(t, got))
	})
}

// imageOf is what a replica with two segments sends.
func imageOf(t require.TestingT) ([]byte, segment.Mark) {
	disk := memdisk.New(1)
	l, _ := filled(t, disk, 5)
	image, err := segment.OpenImage(disk, config, l.Mark())
	require.NoError(t, err)
	p := make([]byte, image.Bytes())
	_, err = image.ReadAt(p, 0)
	require.NoError(t, err)
	return p, l.Mark()
}

// received says whether an image is taken. One that is not has a reason, and leaves nothing.
func received(t *testing.T, image []byte, mark segment.Mark) bool {
	disk := memdisk.New(1)
	err := segment.Receive(disk, config, mark, bytes.NewReader(image), 0, int64(len(image)))
	if err == nil {
		disk.PowerLoss(memdisk.Nothing) // What Receive has taken must be durable.
		require.NoError(t, segment.Check(disk, config, mark))
		return true
	}
	require.ErrorAs(t, err, new(*segment.ImageError))
	names, err := disk.List(directory)
	require.NoError(t, err)
	require.Empty(t, names)
	return false
}

// Whatever another replica sends: only the image that the mark names is taken.
func FuzzReceive(f *testing.F) {
	image, mark := imageOf(f)
	f.Add(image)
	f.Add(image[:len(image)/5*4])
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, p []byte) {
		require.Equal(t, bytes.Equal(p, image), received(t, p, mark))
	})
}

func TestNoFlippedBitOfAnImageIsReceived(t *testing.T) {
	t.Parallel()
	image, mark := imageOf(t)
	for bit := range 8 * len(image) {
		image[bit/8] ^= 1 << (bit % 8)
		require.False(t, received(t, image, mark), "bit %d", bit)
		image[bit/8] ^= 1 << (bit % 8)
	}
	require.True(t, received(t, image, mark))
}
