package segment

import (
	"fmt"
	"io"

	"github.com/viewstamp/viewstamp/impl/storage"
)

// Image is the content of the segments that a mark covers, one after the other, as a replica
// that lacks them fetches it (R21). Whoever opened it may read it until the files go: they stay
// until the next checkpoint is trimmed.
type Image struct {
	store  *Store
	layout Layout
}

// OpenImage finds the files that a mark covers. It verifies no more than [Check]: who receives an
// image does that.
//
// Errors: those of Check.
func OpenImage(disk storage.Disk, config Config, mark Mark) (*Image, error) {
	segments, err := find(disk, config, mark)
	if err != nil {
		return nil, fmt.Errorf("open image of group %d: %w", config.Group, err)
	}
	i := &Image{store: NewStore(disk, config)}
	for _, s := range segments {
		i.layout.Spans = append(i.layout.Spans, Span{Start: s.start, Bytes: s.covered})
	}
	return i, nil
}

// Bytes returns how large the image is.
func (i *Image) Bytes() int64 { return i.layout.Bytes() }

// ReadAt implements io.ReaderAt.
func (i *Image) ReadAt(p []byte, offset int64) (n int, err error) {
	for n < len(p) && err == nil {
		var data []byte
		data, err = i.store.ReadImage(i.layout, offset+int64(n), len(p)-n)
		if n += copy(p[n:], data); len(data) == 0 && err == nil {
			err = io.EOF
		}
	}
	return n, err
}

// Close does nothing: an image holds no open file.
func (*Image) Close() error { return nil }
