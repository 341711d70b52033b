package storage

import (
	"encoding/hex"
	"fmt"
	"os"
	"strings"
)

const kernelBootFile = "/proc/sys/kernel/random/boot_id"

// KernelBoot returns the kernel's random boot ID. If two processes see the same ID, the kernel has
// not restarted between them, so the page cache has survived. The ID is all zeros if the system
// provides none.
//
// Errors: the ID's file exists, but cannot be read or parsed.
//
// Source: R15.
func KernelBoot() (id [16]byte, err error) {
	text, err := os.ReadFile(kernelBootFile)
	if err != nil {
		if os.IsNotExist(err) {
			return id, nil
		}
		return id, fmt.Errorf("read boot id of the kernel: %w", err)
	}
	return parseKernelBoot(string(text))
}

func parseKernelBoot(text string) (id [16]byte, err error) {
	digits := strings.ReplaceAll(strings.TrimSpace(text), "-", "")
	decoded, err := hex.DecodeString(digits)
	if err != nil || len(decoded) != len(id) {
		return id, fmt.Errorf("boot id of the kernel %q, expected 32 hexadecimal digits", text)
	}
	return [16]byte(decoded), nil
}
