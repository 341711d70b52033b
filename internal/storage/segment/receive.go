package segment

import (
	"fmt"
	"io"
	"strings"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/storage"
)

// suffixIncoming is appended to the name of a segment while it is received.
const suffixIncoming = ".incoming"

// ImageError reports that the bytes from another replica are not those that the mark describes.
type ImageError struct {
	// Position is where the problem was found, in bytes.
	Position int64
	// Reason says what is wrong there.
	Reason Reason
}

// Error names position and reason.
func (e *ImageError) Error() string {
	return fmt.Sprintf("image of segments at %d is %s: expected what its checkpoint covers",
		e.Position, e.Reason)
}

// Receive stores the segments of another replica. It gets them as an image: all segments of that
// replica's checkpoint, concatenated. mark says where those segments begin and end. The bytes of
// image in the range [from, to) must be what that replica read from [OpenImage] with the same mark.
//
// Receive verifies the whole image before it replaces any file. Replicas write identical bytes to
// their segments, so a received file can only extend the local file that it replaces. The data of
// the local replica's current checkpoint thus stays complete. Once the superblock refers to the new
// checkpoint, call [Open] with its mark.
//
// Errors: [*ImageError] or storage.ErrFull, with nothing replaced; disk errors, with the current
// checkpoint still complete.
//
// Source: R21.
func Receive(
	disk storage.Disk, config Config, mark Mark, image io.ReaderAt, from, to int64,
) error {
	r := &receiver{Log: newLog(disk, config, mark)}
	err := multierr.Combine(config.check(), mark.check())
	if err == nil {
		err = r.removeIncoming()
	}
	if err == nil {
		err = r.receive(image, from, to)
	}
	if err == nil {
		err = r.rename()
	} else {
		err = multierr.Combine(err, r.abandon())
	}
	if err != nil {
		return fmt.Errorf("receive segments of group %d: %w", config.Group, err)
	}
	return nil
}

// receiver is the state of one call of Receive.
type receiver struct {
	*Log
	// starts has the start offset of each segment that was begun.
	starts []uint64
	// file is the last of those segments while it is written, and otherwise nil.
	file storage.File
	// size is how many bytes that segment has so far.
	size int64
}

func (r *receiver) removeIncoming() error {
	names, err := r.disk.List(r.config.Directory)
	if err != nil {
		return err
	}
	for _, name := range names {
		if strings.HasSuffix(name, suffixIncoming) {
			if err := r.disk.Remove(r.path(name)); err != nil {
				return err
			}
		}
	}
	return nil
}

// receive verifies the image, writes it to temporary files, and checks that it ends at the mark.
func (r *receiver) receive(image io.ReaderAt, from, to int64) error {
	w := &walker{
		file: image, group: r.config.Group, at: from, end: to, offset: r.mark.Start,
	}
	for !w.done() {
		at := w.at
		b, _, reason, err := w.next()
		if err != nil {
			return err
		}
		if reason != 0 {
			return &ImageError{at - from, reason}
		}
		if err := r.write(b, w.raw(at)); err != nil {
			return err
		}
	}
	last := r.mark.Next
	if n := len(r.starts); n > 0 {
		last = r.starts[n-1]
	}
	// ends is the mark that the received batches give. It must equal the checkpoint's mark.
	ends := Mark{r.mark.Start, last, r.size, w.offset, w.op, w.timestamp, w.chain}
	if len(r.starts) == 0 { // The image is empty, and cannot confirm the last batch.
		ends.Op, ends.Timestamp, ends.Chain = r.mark.Op, r.mark.Timestamp, r.mark.Chain
	}
	if ends != r.mark {
		return &ImageError{to - from, Forked}
	}
	return r.finishSegment()
}

// write appends a batch. It begins a new segment where the sender did, because both use Fits.
func (r *receiver) write(b Batch, content []byte) error {
	if !r.config.Fits(r.size, b.bodyBytes()) {
		if err := r.finishSegment(); err != nil {
			return err
		}
		file, err := r.disk.Create(r.path(logName(b.Offset) + suffixIncoming))
		if err != nil {
			return err
		}
		r.starts, r.file, r.size = append(r.starts, b.Offset), file, 0
	}
	if _, err := r.file.WriteAt(content, r.size); err != nil {
		return err
	}
	r.size += int64(len(content))
	return nil
}

func (r *receiver) finishSegment() error {
	if r.file == nil {
		return nil
	}
	file := r.file
	r.file = nil
	return multierr.Combine(file.Sync(), file.Close())
}

// rename gives the received files their final names, in the order of their offsets.
func (r *receiver) rename() error {
	for _, start := range r.starts {
		name := r.path(logName(start))
		if err := r.disk.Rename(name+suffixIncoming, name); err != nil {
			return err
		}
	}
	if len(r.starts) == 0 {
		return nil
	}
	return r.disk.SyncDir(r.config.Directory)
}

func (r *receiver) abandon() error {
	return multierr.Combine(r.finishSegment(), r.removeIncoming())
}
