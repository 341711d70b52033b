package backup

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
	"github.com/viewstamp/viewstamp/internal/runtime/recovery"
	"github.com/viewstamp/viewstamp/internal/storage/checkpoint"
)

// This file downloads a backup from a running cluster. A backup must be a state from which work can
// resume. Suppose that a worker reads a job from one topic, writes the result to another, and then
// commits. If the backup has the commit, it must have the result. So the download takes these steps
// in order:
//
//  1. It reads the stored offsets of all partitions.
//  2. It lists the partitions again. A result may be in one that was created during step 1.
//  3. It copies each partition, and resets its offsets to those of step 1. Partitions with
//     consumers come first, because retention may delete a job once a worker has committed it.
//  4. It copies the metadata, which must be at least as new as every partition.

// restartsMax bounds the attempts to copy one replica group, which is a partition or the metadata.
const restartsMax = 5

// querier is the part of a client that reads checkpoints.
type querier interface {
	Query(ctx context.Context, code protocol.Code, body []byte) ([]byte, error)
}

// download fills a backup by the steps above. It returns a warning for each partition whose jobs
// may be lost in the backup. Suppose that the topic with the results is copied first. A worker then
// commits a job, and retention deletes that job before its partition is copied. The backup has
// neither the job nor its result.
func download(ctx context.Context, c querier, b *recovery.Backup) (warnings []string, err error) {
	progress, err := readProgress(ctx, c, b)
	if err != nil {
		return nil, err
	}
	listed, err := list(ctx, c, b)
	if err != nil {
		return nil, err
	}
	var consumed, others []metadata.Group
	for _, g := range listed.metadata.Groups() {
		if progress[g.ID].HasConsumers() {
			consumed = append(consumed, g)
		} else {
			others = append(others, g)
		}
	}
	order := slices.Concat(consumed, others)
	for i, g := range order {
		// overtaken is set if a message was consumed after step 1, and has been deleted since.
		overtaken := false
		err := fetch(ctx, c, b, g.ID, func(s *checkpoint.Snapshot) (err error) {
			s.State, overtaken, err = progress[g.ID].Rewind(s.State)
			return err
		})
		if err != nil {
			return nil, err
		}
		isOtherTopic := func(h metadata.Group) bool { return h.Stream != g.Stream || h.Topic != g.Topic }
		if overtaken && slices.ContainsFunc(order[:i], isOtherTopic) {
			warnings = append(warnings, listed.describe(g)+" has deleted messages that were consumed "+
				"during the backup, so their results may be missing; keep its messages longer, and "+
				"take another backup")
		}
	}
	return warnings, fetch(ctx, c, b, metadata.MetadataGroup, nil)
}

// list reads the current metadata. It uses b as scratch space: b must have no groups, and has none
// afterwards.
func list(ctx context.Context, c querier, b *recovery.Backup) (*Source, error) {
	defer clear(b.Groups)
	if err := fetch(ctx, c, b, metadata.MetadataGroup, nil); err != nil {
		return nil, err
	}
	return sourceOf(b)
}

// readProgress reads the stored offsets of all partitions, and none of their segments.
func readProgress(
	ctx context.Context, c querier, b *recovery.Backup,
) (map[wire.GroupID]partition.Progress, error) {
	listed, err := list(ctx, c, b)
	if err != nil {
		return nil, err
	}
	progress := map[wire.GroupID]partition.Progress{}
	for _, g := range listed.metadata.Groups() {
		err := readGroup(ctx, c, b, g.ID, func(s checkpoint.Snapshot, _ io.Reader) (err error) {
			progress[g.ID], err = partition.ProgressOf(s.State)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return progress, nil
}

// fetch adds a group's checkpoint to a backup. edit, unless it is nil, changes the snapshot first.
func fetch(
	ctx context.Context, c querier, b *recovery.Backup, id wire.GroupID,
	edit func(*checkpoint.Snapshot) error,
) error {
	return readGroup(ctx, c, b, id, func(s checkpoint.Snapshot, segments io.Reader) error {
		if edit != nil {
			if err := edit(&s); err != nil {
				return err
			}
		}
		snapshot, _ := checkpoint.Encode(s)
		size, err := io.Copy(b.Next(), io.MultiReader(bytes.NewReader(snapshot), segments))
		if err != nil {
			return err
		}
		return b.Add(id, size, 0)
	})
}

var (
	errChanged = errors.New("the checkpoint has changed")
	errAbsent  = errors.New("the partition is empty or deleted")
)

// readGroup calls use with the snapshot and the segments of a group's checkpoint, and again if the
// checkpoint changes meanwhile. It skips an empty or deleted partition.
func readGroup(
	ctx context.Context, c querier, b *recovery.Backup, id wire.GroupID,
	use func(s checkpoint.Snapshot, segments io.Reader) error,
) error {
	for range restartsMax {
		from := &export{ask: func(at uint64) ([]byte, error) {
			return c.Query(ctx, protocol.CodeBackup, le.AppendUint64(le.AppendUint64(nil, uint64(id)), at))
		}}
		snapshot, err := readSnapshot(from, wire.ClusterIDOf(b.Cluster), id)
		if err == nil {
			err = use(snapshot, from)
		}
		if err == nil || errors.Is(err, errAbsent) {
			return nil
		} else if !errors.Is(err, errChanged) {
			return fmt.Errorf("copy group %d: %w", id, err)
		}
	}
	return fmt.Errorf("read group %d: its checkpoint changed %d times, because connections broke or "+
		"the node could not read it; see the node's log, or try another --address", id, restartsMax)
}

func readSnapshot(from io.Reader, cluster wire.ClusterID, id wire.GroupID) (
	s checkpoint.Snapshot, err error,
) {
	var content bytes.Buffer
	if _, err := io.CopyN(&content, from, checkpoint.HeadBytes); err != nil {
		return s, err
	}
	if size, ok := checkpoint.Size(content.Bytes()); ok { // Otherwise Decode says what is wrong.
		if _, err := io.CopyN(&content, from, int64(size)-checkpoint.HeadBytes); err != nil {
			return s, err
		}
	}
	if s, _, err = checkpoint.Decode(content.Bytes(), cluster, id); err != nil {
		err = fmt.Errorf("the node's copy is corrupt; try again at another --address: %w", err)
	}
	return s, err
}

// export reads one checkpoint from a node.
type export struct {
	// ask returns the node's answer for a position: the checkpoint's op, its size, and some bytes.
	ask func(at uint64) ([]byte, error)
	// op and size are the checkpoint's op and size in bytes. received counts the bytes that have
	// arrived.
	op, size, received uint64
	// unread is the rest of the last answer.
	unread []byte
}

// Read implements io.Reader.
//
// Errors: errAbsent if the partition is empty or deleted; errChanged if the node now serves another
// checkpoint; those of the client.
func (e *export) Read(p []byte) (int, error) {
	if len(e.unread) == 0 {
		if e.received > 0 && e.received >= e.size {
			return 0, io.EOF
		}
		if err := e.receive(); err != nil {
			return 0, err
		}
	}
	n := copy(p, e.unread)
	e.unread = e.unread[n:]
	return n, nil
}

func (e *export) receive() error {
	answer, err := e.ask(e.received)
	var refused *client.Error
	switch {
	case errors.As(err, &refused) && refused.Outcome.Status == protocol.StatusPartitionNotFound:
		return errAbsent
	case refused != nil && refused.Outcome.Status == protocol.StatusBackupEnded:
		return fmt.Errorf("%w; the node could not keep the messages that were deleted meanwhile; "+
			"take the backup faster, or at a node with more free space", err)
	case err != nil || len(answer) < 16:
		return fmt.Errorf("%w; a backup needs the user root, a primary for each group, and disk space "+
			"for a checkpoint", cmp.Or(err, io.ErrUnexpectedEOF))
	case e.received > 0 && le.Uint64(answer) != e.op:
		return errChanged
	case le.Uint64(answer[8:]) == 0:
		return errAbsent
	}
	e.op, e.size, e.unread = le.Uint64(answer), le.Uint64(answer[8:]), answer[16:]
	e.received += uint64(len(e.unread))
	return nil
}
