package recovery

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/recovery"
)

// restartsMax bounds how often the copy of one group begins again.
const restartsMax = 5

var le = binary.LittleEndian

// Create writes a backup of a running cluster to a new file, and verifies it. The backup has every
// write that was acknowledged before the call. The file gets its name only when it is complete.
func Create(ctx context.Context, c *client.Client, name string) (summary string, err error) {
	roster, err := c.Roster(ctx)
	if err != nil {
		return "", err
	}
	fill := func(b *recovery.Backup) error { return download(ctx, c, b) }
	err = recovery.Create(name, roster.Name, fill, func(written string) (err error) {
		if summary, err = Verify(written); err != nil {
			return fmt.Errorf("the node's copy is corrupt; try again at another --address: %w", err)
		}
		return nil
	})
	return summary, err
}

func download(ctx context.Context, c *client.Client, b *recovery.Backup) error {
	if err := fetch(ctx, c, b, metadata.MetadataGroup); err != nil { // Only to list the partitions.
		return err
	}
	first, err := sourceOf(b)
	if err != nil {
		return err
	}
	clear(b.Groups)
	for _, g := range append(first.catalogue.Groups(), metadataGroup) {
		if err := fetch(ctx, c, b, g.ID); err != nil {
			return err
		}
	}
	return nil
}

// querier is the part of a client that reads checkpoints.
type querier interface {
	Query(ctx context.Context, code protocol.Code, body []byte) ([]byte, error)
}

// fetch adds a group's checkpoint to a backup. It leaves out an empty or deleted partition.
func fetch(ctx context.Context, c querier, b *recovery.Backup, id wire.GroupID) error {
	var op, have, restarts uint64
	to := b.Next()
	for size := uint64(1); have < size; {
		answer, err := c.Query(ctx, protocol.CodeBackup,
			le.AppendUint64(le.AppendUint64(nil, uint64(id)), have))
		var refused *client.Error
		switch {
		case errors.As(err, &refused) && refused.Outcome.Status == protocol.StatusPartitionNotFound:
			return nil
		case err != nil || len(answer) < 16:
			return fmt.Errorf("read group %d: %w; a backup needs the user root, a primary for each "+
				"group, and disk space for a checkpoint", id, cmp.Or(err, io.ErrUnexpectedEOF))
		case have > 0 && le.Uint64(answer) != op: // Another node answers now.
			have, restarts = 0, restarts+1
			if restarts == restartsMax {
				return fmt.Errorf("read group %d: its checkpoint changed %d times, because connections "+
					"broke or the node could not read it; see the node's log, or try another --address",
					id, restarts)
			}
			continue
		}
		if _, err := to.WriteAt(answer[16:], int64(have)); err != nil {
			return err
		}
		op, size, have = le.Uint64(answer), le.Uint64(answer[8:]), have+uint64(len(answer)-16)
	}
	if have == 0 {
		return nil
	}
	return b.Add(id, int64(have), 0)
}

func sourceOf(b *recovery.Backup) (*Source, error) {
	read := func(g metadata.Group) (*recovery.Part, error) { return b.Read(g.ID) }
	s, err := newSource(b.ID, wire.ClusterIDOf(b.Cluster), read)
	if err != nil && strings.HasPrefix(b.Cluster, recovery.LibraryPrefix) {
		return nil, errLibrary
	}
	return s, err
}

// Open reads the manifest and the metadata of a backup. The caller closes the source.
func Open(name string) (*Source, error) {
	b, err := recovery.Open(name)
	if err != nil {
		return nil, err
	}
	s, err := sourceOf(b)
	if err != nil {
		b.Close()
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	s.Close = b.Close
	s.origin = fmt.Sprintf("backup %s of cluster %q from %s", b.ID, b.Cluster,
		b.Time.Format(time.RFC3339))
	if s.clusterID != "" {
		s.origin += " (cluster id " + s.clusterID + ")"
	}
	return s, nil
}

// Verify checks every byte of a backup, and returns a line that describes it.
func Verify(name string) (string, error) {
	s, err := Open(name)
	if err != nil {
		return "", err
	}
	defer s.Close()
	_, summary, err := s.copyTo(recovery.Discard(), s.cluster)
	if err != nil {
		return "", fmt.Errorf("%s: %w", name, err)
	}
	return summary, nil
}
