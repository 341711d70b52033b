package input

import (
	"fmt"
	"io"
	"os"
	"runtime"
)

// Exposed reports whether users outside a file's owner and group may read or write it.
func Exposed(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular() && info.Mode()&0o006 != 0 && runtime.GOOS != "windows"
}

// secretBytesMax bounds a file with a secret, so that a device or a wrong file cannot fill memory.
const secretBytesMax = 64 << 10

// ReadSecret returns the bytes of a file that holds a key or a password. It decodes nothing.
func ReadSecret(path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer func() { _ = file.Close() }() // It was only read.
	secret, err := io.ReadAll(io.LimitReader(file, secretBytesMax+1))
	if err == nil && len(secret) > secretBytesMax {
		err = fmt.Errorf("%s has more than 64 KiB, expected a file with only the secret", path)
	}
	return string(secret), err
}
