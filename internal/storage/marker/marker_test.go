package marker

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

var fixed, varying = Format{Magic: "ABC1", BodyBytes: 2}, Format{Magic: "ABC1"}

func read(t *testing.T, f Format, file []byte) (Content, error) {
	t.Helper()
	disk := memdisk.New(1)
	if file != nil {
		require.NoError(t, storage.WriteFile(disk, "file", file))
	}
	return f.Read(disk, "file")
}

func TestAFileIsMissingIntactOrCorrupt(t *testing.T) {
	t.Parallel()
	body, corrupt := []byte("12"), Content{IsCorrupt: true}
	whole := fixed.Encode(body)
	for name, c := range map[string]struct {
		format Format
		file   []byte
		want   Content
	}{
		"missing":              {fixed, nil, Content{}},
		"intact":               {fixed, whole, Content{Body: body}},
		"empty":                {fixed, []byte{}, corrupt},
		"cut":                  {fixed, whole[:len(whole)-1], corrupt},
		"left-over bytes":      {fixed, append(fixed.Encode(body), 0), Content{Body: body}},
		"appended bytes":       {varying, append(fixed.Encode(body), 0), corrupt},
		"another size":         {fixed, fixed.Encode([]byte("1")), corrupt},
		"another kind of file": {fixed, Format{Magic: "ABD1"}.Encode(body), corrupt},
	} {
		got, err := read(t, c.format, c.file)
		require.NoError(t, err, name)
		assert.Equal(t, c.want, got, name)
	}
}

func TestNoFlippedBitLooksLikeAnotherVersion(t *testing.T) {
	t.Parallel()
	for bit := range 8 * len(fixed.Encode([]byte("12"))) {
		file := fixed.Encode([]byte("12"))
		file[bit/8] ^= 1 << (bit % 8)
		got, err := read(t, fixed, file)
		require.NoError(t, err)
		assert.Equal(t, Content{IsCorrupt: true}, got)
	}
}

func TestAnotherVersionIsRefusedWhateverItsSize(t *testing.T) {
	t.Parallel()
	for _, format := range []Format{fixed, varying} {
		for _, body := range []string{"", "12", "a longer body"} {
			_, err := read(t, format, Format{Magic: "ABC2"}.Encode([]byte(body)))
			require.ErrorIs(t, err, ErrUnknownVersion)
			assert.ErrorContains(t, err, `file has the unknown format "ABC2", expected "ABC1"`)
		}
	}
}
