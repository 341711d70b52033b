package process

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path"
	"path/filepath"
	"time"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
	"github.com/viewstamp/viewstamp/internal/util/u128"
)

// pageCache returns the identity of the page cache that holds this process's unsynced writes. It
// returns zeros if Config.TrustPageCache is off, or if the mount cannot be identified.
//
// A topic with the durability policy "replicated" may acknowledge writes that are only in the page
// cache. After the process has crashed, the node trusts the WAL to have all those writes only if
// the previous process recorded the same identity. That requires the same boot of the kernel, the
// same mount, and no failed write in between (R15).
func (p *Process) pageCache() (kernel, mount wire.Uint128, err error) {
	if !p.config.TrustPageCache {
		return kernel, mount, nil
	}
	boot, err := storage.KernelBoot()
	if err != nil {
		return kernel, mount, err
	}
	// A lock file that was left behind shows that the previous process did not shut down cleanly. If
	// its cached writes have failed, change the identity, so that this boot does not trust them.
	if p.lockFile.inherited {
		if cause := syncLog(p.disk); cause != nil {
			p.log.Warn("writes of the previous process did not reach the disk", "reason", cause)
			if err := p.lockFile.touch(); err != nil {
				return kernel, mount, err
			}
		}
	}
	directory := filepath.Join(p.config.Directory, datadir.Log)
	if datadir.Exists(directory) != nil {
		directory = p.config.Directory // The first boot creates the log in it.
	}
	id, cause := storage.MountID(directory, p.lockFile.path)
	if cause != nil {
		p.log.Info("after a crash, replicated topics will not trust this node's log", "reason", cause)
		return kernel, mount, nil
	}
	return u128.Get[wire.Uint128](boot[:]), u128.Get[wire.Uint128](id[:]), nil
}

// syncLog syncs every file of the WAL, to learn whether the previous process's writes have failed.
// The sync fails if the kernel has a write-back error that it has not yet reported to any process.
func syncLog(disk storage.Disk) error {
	names, err := disk.List(datadir.Log)
	for _, name := range names {
		f, openErr := disk.Open(path.Join(datadir.Log, name))
		if openErr != nil {
			return multierr.Append(err, openErr)
		}
		err = multierr.Combine(err, f.Sync(), f.Close())
	}
	return err
}

// touch updates the times of the lock file. That changes the identity which storage.MountID derives
// from the file, so that no later boot trusts what the page cache held until now.
func (l *lockFile) touch() error {
	if l == nil {
		return nil
	}
	now := time.Now()
	if err := os.Chtimes(l.path, now, now); err != nil && !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("record that cached writes may be lost: %w", err)
	}
	return nil
}

// logRecovery reports what the boot found in the write-ahead log. served says whether the directory
// has ever hosted a group.
func (p *Process) logRecovery(served bool) {
	report := p.storage.Report()
	for _, d := range report.Discarded {
		level := slog.LevelWarn
		if d.Reason == wal.StaleRecycled {
			level = slog.LevelDebug // Every reused file has old bytes behind its end.
		}
		p.log.Log(p.ctx, level, "recovery discarded bytes", "file", datadir.Log+"/"+d.File,
			"offset", d.Offset, "bytes", d.Bytes, "records", d.Records, "reason", d.Reason.String())
	}
	if report.Contradiction != "" {
		p.log.Error("the write-ahead log has lost synced writes", "evidence", report.Contradiction)
	}
	if files := p.storage.SetAside(); len(files) > 0 {
		p.log.Error("acknowledged writes were lost earlier, or a replica has diverged; this "+
			"directory may have the only copy, so see 'After a loss' in docs/broker/troubleshoot.md",
			"files", files)
	}
	switch {
	case !served:
	case report.Damaged && len(p.Members().Members) == 1:
		p.log.Error("the write-ahead log is damaged, and this node has no peer to repair it from: " +
			"if the cause is not a crash during a write, acknowledged writes are lost")
	case report.Damaged:
		p.log.Warn("the write-ahead log is damaged: no group trusts this node's log until it has " +
			"adopted the log of a primary")
	case p.config.Replicated && !report.SameKernel && !report.CleanShutdown:
		p.log.Warn("no record of a clean shutdown, and no evidence that the page cache survived: " +
			"replicated topics do not trust this node's log until it has adopted the log of a primary")
	}
}
