package storage

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"slices"

	"golang.org/x/sys/unix"
)

// Magic numbers of file systems that package unix does not name.
const zfsMagic, bcachefsMagic = 0x2fc12fc1, 0xca451a4e

// localFileSystems are the file systems that are known to keep a dirty page until it is written,
// its write has failed, or the file system is unmounted. A network or FUSE file system is not
// listed, because another program decides whether it keeps such a page.
var localFileSystems = []uint32{
	unix.EXT4_SUPER_MAGIC, unix.XFS_SUPER_MAGIC, unix.BTRFS_SUPER_MAGIC, unix.F2FS_SUPER_MAGIC,
	unix.TMPFS_MAGIC, unix.OVERLAYFS_SUPER_MAGIC, zfsMagic, bcachefsMagic,
}

// MountID identifies the page cache of a directory within one boot of the kernel ([KernelBoot]). If
// a restarted process gets the same ID as its predecessor, the predecessor's unsynced writes are
// still in the page cache or on the disk.
//
// The page cache belongs to a mount, and a forced detach discards it without a reboot. The ID is
// therefore a hash of the unique id of the directory's mount, which the kernel never reuses. The
// hash also covers the inode and the times of the file named witness. So the caller can change the
// ID, by touching or removing that file when it learns that cached writes were lost. Restoring the
// directory from a copy changes the ID too.
//
// Errors: the kernel is older than 6.8, the file system is not local, or a path cannot be examined.
// There is no evidence then that the page cache survived.
//
// Source: R15.
func MountID(directory, witness string) (id [16]byte, err error) {
	var volume unix.Statfs_t
	if err := unix.Statfs(directory, &volume); err != nil {
		return id, fmt.Errorf("examine the file system of %s: %w", directory, err)
	}
	if kind := uint32(volume.Type); !slices.Contains(localFileSystems, kind) {
		return id, fmt.Errorf("%s is on a file system of type %#x, which is not known to be local",
			directory, kind)
	}
	mount, err := statMount(directory)
	if err != nil {
		return id, err
	}
	file, err := statMount(witness)
	if err != nil {
		return id, err
	}
	sum := sha256.Sum256(fmt.Appendln(nil, mount.Mnt_id, file.Mnt_id, file.Ino, file.Ctime.Sec,
		file.Ctime.Nsec, file.Mtime.Sec, file.Mtime.Nsec))
	return [16]byte(sum[:16]), nil
}

func statMount(name string) (s unix.Statx_t, err error) {
	const wanted = unix.STATX_MNT_ID_UNIQUE | unix.STATX_INO | unix.STATX_CTIME | unix.STATX_MTIME
	if err := unix.Statx(unix.AT_FDCWD, name, 0, wanted, &s); err != nil {
		return s, fmt.Errorf("examine the mount of %s: %w", name, err)
	}
	if s.Mask&wanted != wanted {
		return s, errors.New("the kernel reports no unique mount id, which needs Linux 6.8")
	}
	return s, nil
}

// noCopyOnWrite is the inode flag FS_NOCOW_FL.
const noCopyOnWrite = 0x00800000

// overwriteInPlace asks btrfs to overwrite the blocks of an empty file instead of copying them.
// Otherwise each write to allocated space needs new space. Other file systems refuse the flag, and
// the file works without it, so errors are ignored.
func overwriteInPlace(f *os.File) {
	_ = onDescriptor(f, func(descriptor int) error {
		var volume unix.Statfs_t
		err := unix.Fstatfs(descriptor, &volume)
		if err != nil || uint32(volume.Type) != unix.BTRFS_SUPER_MAGIC {
			return err
		}
		flags, err := unix.IoctlGetUint32(descriptor, unix.FS_IOC_GETFLAGS)
		if err != nil {
			return err
		}
		return unix.IoctlSetPointerInt(descriptor, unix.FS_IOC_SETFLAGS, int(flags|noCopyOnWrite))
	})
}
