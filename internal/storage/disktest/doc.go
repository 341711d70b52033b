// Package disktest is test support: wrappers that let a test control or observe a
// real or in-memory disk.
//
// [Gated] blocks each sync until the test releases it. [Around] observes writes that bypass the
// page cache. The wrappers store no data, and otherwise behave like the wrapped disk. For faults of
// the medium, use package memdisk.
package disktest
