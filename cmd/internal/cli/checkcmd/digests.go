package checkcmd

import (
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/specdir"
)

// digestsOf returns the digest of each cfg file of some questions, and of each module that those
// cfgs need. A library's module has only its file name, because the library may lie elsewhere on
// another machine.
func digestsOf(questions []question) map[string]string {
	digests := map[string]string{}
	for _, q := range questions {
		if q.path != "" {
			digests[filepath.ToSlash(q.path)] = q.digest
		}
		for name, text := range q.dir.FilesOf(q.cfg.Module) {
			if slices.Contains(q.dir.Own, specdir.Stem(name)) {
				name = filepath.Join(q.dir.Dir, name)
			}
			digests[filepath.ToSlash(name)] = digestOf(text)
		}
	}
	return digests
}

func digestOf(text []byte) string { return fmt.Sprintf("%x", sha256.Sum256(text)) }
