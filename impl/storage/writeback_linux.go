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

// useHugePages asks the kernel to replace the pages of zeroed memory by huge ones.
func useHugePages(zeros []byte) {
	if unix.Madvise(zeros, unix.MADV_HUGEPAGE) == nil {
		_ = unix.Madvise(zeros, unix.MADV_DONTNEED) // Otherwise the small pages stay.
	}
}
