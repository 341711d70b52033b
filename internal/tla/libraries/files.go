package libraries

import (
	"crypto/sha256"
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// Command is the command that fetches the libraries.
const Command = "viewstamp spec fetch"

// listing has a line OWNER/REPOSITORY/COMMIT, and then the output of sha256sum for its files.
//
//go:embed files.txt
var listing string

// file is a module or a licence.
type file struct {
	// source is OWNER/REPOSITORY/COMMIT/PATH.
	source string
	// name is its name in the cache.
	name string
	// digest is its SHA-256, in hexadecimal digits.
	digest string
}

func parse(listing string) (files []file) {
	var commit string
	for line := range strings.Lines(listing) {
		words := strings.Fields(line)
		if len(words) == 1 {
			commit = words[0]
			continue
		}
		name := path.Base(words[1])
		if path.Ext(name) != ".tla" { // Each repository has its own LICENSE.
			name += "-" + path.Base(path.Dir(commit))
		}
		files = append(files, file{source: commit + "/" + words[1], name: name, digest: words[0]})
	}
	return files
}

func (f file) verify(text []byte) error {
	if digest := fmt.Sprintf("%x", sha256.Sum256(text)); digest != f.digest {
		return fmt.Errorf("it has sha256 %s, expected %s", digest, f.digest)
	}
	return nil
}

// read returns the verified text from a folder.
func (f file) read(dir string) ([]byte, error) {
	text, err := os.ReadFile(filepath.Join(dir, f.name))
	if err != nil {
		return nil, err
	}
	return text, f.verify(text)
}

// Dir returns the folder of the libraries in the user's cache. Its name depends on their versions,
// so that two releases of this program can share a cache.
func Dir() (string, error) {
	base, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("find the cache folder: %w", err)
	}
	name := fmt.Sprintf("libraries-%.4x", sha256.Sum256([]byte(listing)))
	return filepath.Join(base, "viewstamp", name), nil
}

// Has reports whether [Fetch] supplies a module.
func Has(module string) bool { return strings.Contains(listing, "/"+module+".tla\n") }

// Read returns the text of a module from the folder of [Dir], with its repairs. It returns nil if
// the libraries have no such module, or have not been fetched. A damaged file is an error.
func Read(dir, module string) ([]byte, error) { return read(parse(listing), dir, module) }

func read(files []file, dir, module string) ([]byte, error) {
	i := slices.IndexFunc(files, func(f file) bool { return f.name == module+".tla" })
	if i < 0 {
		return nil, nil
	}
	text, err := files[i].read(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, fmt.Errorf("read module %s in %s: %w; run '%s' to repair it", module, dir, err,
			Command)
	}
	return repair(module, text), nil
}
