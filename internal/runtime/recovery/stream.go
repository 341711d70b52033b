package recovery

import (
	"encoding/json"
	"io"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/checkpoint"
)

// Stream writes a backup of one group with a state file, from its first byte to its last. state
// writes the state file, and returns the group's snapshot and the size of that file.
func Stream(
	to io.Writer, cluster string, state func(io.Writer) (checkpoint.Snapshot, int64, error),
) error {
	if _, err := io.WriteString(to, header); err != nil {
		return err
	}
	s, stateBytes, err := state(to)
	if err != nil {
		return err
	}
	s.Cluster = wire.ClusterIDOf(cluster)
	snapshot, reference := checkpoint.Encode(s)
	manifest, _ := json.Marshal(Manifest{ // All its types have an encoding.
		ID: NewID(), Cluster: cluster, Time: time.Now().UTC(),
		Groups: map[wire.GroupID]Entry{s.Group: {
			At: int64(len(header)), Bytes: stateBytes + int64(len(snapshot)), StateBytes: stateBytes,
			Checksum: reference.Checksum.String(),
		}},
	})
	_, err = to.Write(slices.Concat(snapshot, manifest, trailer(manifest)))
	return err
}
