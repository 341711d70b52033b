//go:build !linux

package storage

// KernelBoot returns all zeros, because no boot ID is available on this system.
func KernelBoot() (id [16]byte, err error) { return id, nil }
