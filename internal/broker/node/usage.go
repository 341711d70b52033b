package node

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"

	"github.com/viewstamp/viewstamp/internal/broker"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
)

// An operator whose disk is full must see what uses the space. The directory does not show that,
// because all segment files look alike, whether they are live, are kept only for a copy in progress
// (pinned), or have just been fetched from a peer. And the file of the disk reserve (space.go) has
// no name.

// DiskStatus describes the file system of the data directory, and what the node keeps there. The
// first three fields are zero on platforms other than Linux.
type DiskStatus struct {
	FreeBytes  int64 `json:"free_bytes"`
	TotalBytes int64 `json:"total_bytes"`
	// ReserveBytes are held back for logins, deletions and purges. They do not count as free.
	ReserveBytes int64 `json:"reserve_bytes"`
	// MessageBytes are the segments of the node's partitions.
	MessageBytes int64 `json:"message_bytes"`
	// WALBytes are the files of the write-ahead log, including the spare ones.
	WALBytes int64 `json:"wal_bytes"`
	// PinnedBytes are deleted messages that stay because a peer or a data backup is copying them.
	PinnedBytes int64 `json:"pinned_bytes"`
	// BackupBytes are the part of PinnedBytes that is kept for a running data backup.
	BackupBytes int64 `json:"backup_bytes"`
	// FetchedBytes have come by state transfer, and are not installed yet.
	FetchedBytes int64 `json:"fetched_bytes"`
}

// measureDisk fills in everything except the sizes of segments, which only the event loops know.
func (n *Node) measureDisk() (d DiskStatus) {
	d.FreeBytes, d.TotalBytes = diskSpace(n.config.DataDir)
	d.ReserveBytes = n.reserved.Load()
	// The WAL renames and removes files meanwhile, so an error only leaves a file out.
	files, _ := os.ReadDir(filepath.Join(n.config.DataDir, datadir.Log))
	for _, file := range files {
		if info, err := file.Info(); err == nil {
			d.WALBytes += info.Size()
		}
	}
	return d
}

func (d *DiskStatus) add(u replica.Usage) {
	d.MessageBytes += u.Messages
	d.PinnedBytes += u.Pinned
	d.BackupBytes += u.Backup
	d.FetchedBytes += u.Fetched
}

// diskCause is one use of the disk.
type diskCause struct {
	// name is the value of the label "cause".
	name  string
	bytes int64
	// remedy says how an operator frees that space. It is empty if there is no way.
	remedy string
}

func (d *DiskStatus) causes() []diskCause {
	return []diskCause{
		{"messages", d.MessageBytes, "purge or delete a topic, or enlarge the disk"},
		{"wal", d.WALBytes, "lower storage.wal_file or storage.wal_max, or enlarge the disk"},
		{"reserve", d.ReserveBytes, ""},
		{"pinned", d.PinnedBytes - d.BackupBytes, "wait; the node stops keeping them for its peer"},
		{"backup", d.BackupBytes, "wait; the node ends the backup that keeps them"},
		{"fetched", d.FetchedBytes, "this node needs room for its old messages and for those that it " +
			"fetches; enlarge the disk, or purge or delete the topic"},
	}
}

// largestCause returns the largest use of the file system that an operator can change.
func (d *DiskStatus) largestCause() diskCause {
	causes := d.causes()
	other := diskCause{"other", d.TotalBytes - d.FreeBytes, "remove the files of other programs " +
		"from this file system, or enlarge the disk"}
	for _, cause := range causes {
		other.bytes -= cause.bytes
	}
	causes = slices.DeleteFunc(append(causes, other), func(c diskCause) bool { return c.remedy == "" })
	return slices.MaxFunc(causes, func(a, b diskCause) int { return cmp.Compare(a.bytes, b.bytes) })
}

// unreadRemedy is the advice for space taken by messages that the option keep_unread retains, which
// the user has asked not to lose.
const unreadRemedy = "the topic keeps the messages that this group or consumer has not read; let " +
	"it read them, or delete the group or the consumer's offset if it is unused; max_topic_size " +
	"or message_expiry then frees them; or enlarge the disk"

// warnOfSpace logs why the node refuses sends, with a remedy. It normally names the largest use of
// the disk. If that use is messages, and at least half of them are kept only as unread, it names
// the unread messages. If the disk has ample space, the WAL must have reached a limit of its own,
// so it names the WAL. If inodes are scarce, it names those.
func (n *Node) warnOfSpace(ctx context.Context) {
	d := n.measureDisk()
	unread := broker.Unread{}
	if n.process.Each(ctx, func(hosted *groups.Group) {
		d.add(hosted.Host().Usage())
		if g := n.broker.Group(hosted.ID()); g != nil {
			g.AddUnread(unread)
		}
	}) != nil {
		return // The node is stopping.
	}
	log := n.log.With("data_dir", n.config.DataDir, "free_bytes", d.FreeBytes,
		"reserve_bytes", d.ReserveBytes)
	cause := d.largestCause()
	if reader, found := n.broker.SlowestReader(ctx, unread); found {
		log = log.With("stream", reader.Stream, "topic", reader.Topic, reader.Kind, reader.Name,
			"unread_bytes", reader.Bytes)
		if cause.name == "messages" && 2*unread.Bytes() >= cause.bytes {
			cause = diskCause{"unread", unread.Bytes(), unreadRemedy}
		}
	}
	inodes, limited := freeInodes(n.config.DataDir)
	if limited {
		log = log.With("free_inodes", inodes)
	}
	switch {
	case n.storage.Space() == replica.SpaceAmple:
		cause = diskCause{"wal", d.WALBytes, "raise storage.wal_max, or the quota of the directory"}
	case limited && inodes < ampleFiles*inodesPerFile:
		cause = diskCause{"inodes", 0, "remove files of other programs, or delete a topic"}
	}
	log.Warn("the write-ahead log or the disk is full, and sends are refused", "cause", cause.name,
		"cause_bytes", cause.bytes, "remedy", cause.remedy)
}
