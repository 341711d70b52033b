package storage

import "golang.org/x/sys/unix"

// StartWriteback asks the kernel to begin writing a file's dirty pages, so that a later Sync has
// little left to do and does not hold up other files. It promises nothing: Sync reports any error.
func StartWriteback(f File) {
	if file, ok := f.(osFile); ok {
		_ = onDescriptor(file.File, func(descriptor int) error {
			return unix.SyncFileRange(descriptor, 0, 0, unix.SYNC_FILE_RANGE_WRITE)
		})
	}
}

// DropCache asks the kernel to free the clean cached pages of a file's first bytes.
func DropCache(f File, bytes int64) {
	if file, ok := f.(osFile); ok {
		_ = onDescriptor(file.File, func(descriptor int) error {
			return unix.Fadvise(descriptor, 0, bytes, unix.FADV_DONTNEED)
		})
	}
}

// useHugePages asks the kernel to replace the pages of zeroed memory by huge ones.
func useHugePages(zeros []byte) {
	if unix.Madvise(zeros, unix.MADV_HUGEPAGE) == nil {
		_ = unix.Madvise(zeros, unix.MADV_DONTNEED) // Otherwise the small pages stay.
	}
}
