package backup

import (
	"context"
	"encoding/binary"
	"fmt"
	"strings"
	"time"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/runtime/recovery"
)

var le = binary.LittleEndian

// Create writes a backup of a running cluster to a new file, and verifies it. The backup has every
// write that was acknowledged before the call. The file appears under name only when it is
// complete. The summary has a line for the backup, and one for each warning.
func Create(ctx context.Context, c *client.Client, name string) (summary string, err error) {
	roster, err := c.Roster(ctx)
	if err != nil {
		return "", err
	}
	return create(ctx, c, roster.Name, name)
}

func create(ctx context.Context, c querier, cluster, name string) (summary string, err error) {
	var warnings []string
	fill := func(b *recovery.Backup) (err error) {
		warnings, err = download(ctx, c, b)
		return err
	}
	err = recovery.Create(name, cluster, fill, func(written string) (err error) {
		if summary, err = Verify(written); err != nil {
			return fmt.Errorf("the node's copy is corrupt; try again at another --address: %w", err)
		}
		return nil
	})
	for _, warning := range warnings {
		summary += "\nwarning: " + warning
	}
	return summary, err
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
