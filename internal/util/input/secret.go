package input

import (
	"os"
	"runtime"
)

// Exposed reports whether users outside a file's owner and group may read or write it.
func Exposed(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular() && info.Mode()&0o006 != 0 && runtime.GOOS != "windows"
}
