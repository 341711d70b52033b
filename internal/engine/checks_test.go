package engine

import (
	"log/slog"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/statefile"
)

// unsynced is the disk of a process that ends before it syncs a directory.
type unsynced struct{ storage.Disk }

func (unsynced) SyncDir(string) error { return nil }

// A process may end between the change of a marker and the sync of its directory. The next boot
// sees the change and acts on it, so a later power cut must not undo it.
func TestAPowerCutKeepsTheMarkersThatABootHasSeen(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ before, change func(statefile.Store) error }{
		"the directory is claimed": {statefile.Store.MarkUnchecked, statefile.Store.MarkMachine},
		"the machine is accepted": {
			func(s statefile.Store) error { return multierr.Append(s.MarkUnchecked(), s.MarkMachine()) },
			statefile.Store.MarkChecked,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			disk := memdisk.New(1)
			boot := func(index uint64) origin {
				machine := &Machine{AppliedIndex: func() (uint64, error) { return index, nil }}
				a := NewApplier(func() (*Machine, error) { return machine, nil },
					slog.New(slog.DiscardHandler))
				require.NoError(t, a.Open(disk))
				return a.origin
			}
			files := statefile.Store{Disk: disk, Group: groups.First}
			require.NoError(t, test.before(files))

			files.Disk = unsynced{disk}
			require.NoError(t, test.change(files))
			disk.Kill()
			seen := boot(0)

			disk.PowerLoss(memdisk.Nothing)
			assert.Equal(t, seen.unchecked, boot(1).unchecked)
		})
	}
}
