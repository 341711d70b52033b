package tlc

import (
	"bytes"
	"path/filepath"
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
)

// NeededFiles returns those of a job's files that its module may import, at any depth. A folder can
// have hundreds of others. To copy them costs time, and one could deny the job a shared JVM.
//
// Any mention of a module's name counts, so the result may have too many files, but never too few.
// The imports of a module in a jar are not read. So a job with a library's jar keeps all its files,
// and each job keeps its own copies of the standard modules, which import each other.
func (t *Tools) NeededFiles(job Job) map[string][]byte {
	isJar := func(path string) bool { return filepath.Ext(path) == ".jar" }
	if slices.ContainsFunc(t.ClassPath(job.ClassPath...)[1:], isJar) {
		return job.Files
	}
	needed := map[string][]byte{}
	var add func(module string)
	add = func(module string) {
		name := module + ".tla"
		text, exists := job.Files[name]
		if _, isAdded := needed[name]; !exists || isAdded {
			return
		}
		needed[name] = text
		for mention := range bytes.FieldsFuncSeq(text, separatesNames) {
			add(string(mention))
		}
	}
	add(job.Module)
	for _, module := range sany.StandardModules {
		add(module)
	}
	return needed
}

func separatesNames(r rune) bool {
	return r != '_' && (r < '0' || r > '9') && (r < 'A' || r > 'Z') && (r < 'a' || r > 'z')
}
