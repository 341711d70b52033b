package recovery

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/viewstamp/viewstamp/impl/checkpoint"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/node"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/impl/wire"
)

const (
	magic        = "VSBACKUP"
	header       = magic + "\x01\x00\x00\x00"
	trailerBytes = 24
	// partMax bounds what is read into memory at once: a snapshot, or the manifest.
	partMax = 1 << 30
	// restartsMax bounds how often the copy of one group begins again.
	restartsMax = 5
)

var le = binary.LittleEndian

type manifest struct {
	ID      string                 `json:"id"`
	Cluster string                 `json:"cluster"`
	Time    time.Time              `json:"time"`
	Groups  map[wire.GroupID]entry `json:"groups"`
}

// entry is the place of one group's checkpoint in the file.
type entry struct {
	At       int64  `json:"at"`
	Bytes    int64  `json:"bytes"`
	Checksum string `json:"checksum"`
}

func newID() string { return strings.ToLower(rand.Text()[:10]) }

func trailer(manifest []byte) []byte {
	sum, size := wire.ChecksumOf(manifest), le.AppendUint64(nil, uint64(len(manifest)))
	return le.AppendUint64(le.AppendUint64(size, sum.Lo), sum.Hi)
}

// Create writes a backup of a running cluster to a new file, and verifies it. The backup has every
// write that was acknowledged before the call. The file gets its name only when it is complete.
func Create(ctx context.Context, c *client.Client, name string) (summary string, err error) {
	if _, err := os.Lstat(name); err == nil {
		return "", fmt.Errorf("%s exists: remove it, or choose another name", name)
	}
	file, err := os.CreateTemp(filepath.Dir(name), filepath.Base(name)+".partial-")
	if err != nil {
		return "", err
	}
	defer func() { _, _ = file.Close(), os.Remove(file.Name()) }() // A backup was synced and renamed.
	if err := download(ctx, c, file); err != nil {
		return "", err
	}
	if summary, err = Verify(file.Name()); err != nil {
		return "", fmt.Errorf("the node's copy is corrupt; try again at another --address: %w", err)
	}
	if err := os.Rename(file.Name(), name); err != nil {
		return "", err
	}
	return summary, node.SyncParents(name)
}

func download(ctx context.Context, c *client.Client, file *os.File) error {
	roster, err := c.Roster(ctx)
	if err != nil {
		return err
	}
	m := manifest{newID(), roster.Name, time.Now().UTC(), map[wire.GroupID]entry{}}
	end := int64(len(header))
	if err := m.fetch(ctx, c, file, 0, end); err != nil { // Only to list the partitions.
		return err
	}
	first, err := m.source(file)
	if err != nil {
		return err
	}
	for _, g := range append(first.catalogue.Groups(), metadataGroup) {
		if err := m.fetch(ctx, c, file, g.ID, end); err != nil {
			return err
		}
		end += m.Groups[g.ID].Bytes
	}
	text, _ := json.Marshal(m) // All its types have an encoding.
	_, headErr := file.WriteAt([]byte(header), 0)
	_, err = file.WriteAt(append(text, trailer(text)...), end)
	return errors.Join(headErr, err, file.Truncate(end+int64(len(text))+trailerBytes), file.Sync())
}

// querier is the part of a client that reads checkpoints.
type querier interface {
	Query(ctx context.Context, code protocol.Code, body []byte) ([]byte, error)
}

// fetch writes a group's checkpoint at a position. It leaves out an empty or deleted partition.
func (m *manifest) fetch(
	ctx context.Context, c querier, file *os.File, id wire.GroupID, at int64,
) error {
	var op, have, restarts uint64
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
		if _, err := file.WriteAt(answer[16:], at+int64(have)); err != nil {
			return err
		}
		op, size, have = le.Uint64(answer), le.Uint64(answer[8:]), have+uint64(len(answer)-16)
	}
	if have == 0 {
		return nil
	}
	e := entry{At: at, Bytes: int64(have)}
	_, checksum, err := m.read(file, id, e)
	e.Checksum = checksum
	m.Groups[id] = e
	return err
}

// read verifies the snapshot of an entry, and returns its checksum too.
func (m *manifest) read(file io.ReaderAt, id wire.GroupID, e entry) (*part, string, error) {
	content := make([]byte, checkpoint.HeadBytes)
	_, err := file.ReadAt(content, e.At)
	size, ok := checkpoint.Size(content)
	if err != nil || !ok || int64(size) > min(e.Bytes, partMax) {
		return nil, "", fmt.Errorf("no snapshot of group %d at byte %d", id, e.At)
	}
	content = make([]byte, size)
	if _, err := file.ReadAt(content, e.At); err != nil {
		return nil, "", err
	}
	snapshot, pairing, err := checkpoint.Decode(content, wire.ClusterIDOf(m.Cluster), id)
	image := io.NewSectionReader(file, e.At+int64(size), e.Bytes-int64(size))
	return &part{snapshot, image, func() {}}, pairing.Checksum.String(), err
}

func (m *manifest) source(file io.ReaderAt) (*Source, error) {
	return newSource(m.ID, wire.ClusterIDOf(m.Cluster), func(g metadata.Group) (*part, error) {
		e, found := m.Groups[g.ID]
		if !found {
			return nil, nil
		}
		p, checksum, err := m.read(file, g.ID, e)
		if err == nil && checksum != e.Checksum {
			err = fmt.Errorf("the snapshot of group %d is not the one in the manifest", g.ID)
		}
		return p, err
	})
}

// Open reads the manifest and the metadata of a backup. The caller closes the source.
func Open(name string) (_ *Source, err error) {
	info, err := os.Stat(name)
	if err != nil || !info.Mode().IsRegular() {
		return nil, cmp.Or(err, fmt.Errorf("%s is not a file, expected a backup", name))
	}
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(fmt.Errorf("%s: %w", name, err), file.Close())
		}
	}()
	read := func(at, size int64) []byte { // A failed read leaves zeros, which fail the checks below.
		b := make([]byte, max(0, min(size, info.Size(), partMax)))
		_, _ = file.ReadAt(b, at)
		return b
	}
	end := info.Size() - trailerBytes
	head, tail := read(0, int64(len(header))), read(end, trailerBytes)
	if end < int64(len(header)) || !strings.HasPrefix(string(head), magic) {
		return nil, errors.New("not a backup, expected a file from 'viewstamp backup create'")
	}
	if string(head) != header {
		return nil, fmt.Errorf("backup version %d, expected 1: use a newer release", le.Uint32(head[8:]))
	}
	var m manifest
	text := read(end-int64(le.Uint64(tail)), int64(le.Uint64(tail)))
	if string(trailer(text)) != string(tail) || json.Unmarshal(text, &m) != nil {
		return nil, errors.New("the backup is cut short or its manifest is corrupt: use another copy")
	}
	s, err := m.source(file)
	if err == nil {
		s.Close = func() { _ = file.Close() } // It was only read.
		s.origin = fmt.Sprintf("backup %s of cluster %q from %s", m.ID, m.Cluster,
			m.Time.Format(time.RFC3339))
	}
	return s, err
}

// Verify checks every byte of a backup, and returns a line that describes it.
func Verify(name string) (string, error) {
	s, err := Open(name)
	if err != nil {
		return "", err
	}
	defer s.Close()
	_, summary, err := s.copyTo(discard{}, s.cluster)
	if err != nil {
		return "", fmt.Errorf("%s: %w", name, err)
	}
	return summary, nil
}
