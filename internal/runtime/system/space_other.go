//go:build !linux

package system

func freeBytes(string) (free int64, known bool) { return 0, false }
