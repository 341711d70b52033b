package spec

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"path"
	"slices"
	"strings"
)

// moduleSuffix ends the name of a module file.
const moduleSuffix = ".tla"

// Modules returns the names of all modules, without ".tla", sorted.
func Modules() []string {
	var names []string
	for name := range storedFiles() {
		if module, ok := strings.CutSuffix(name, moduleSuffix); ok {
			names = append(names, module)
		}
	}
	slices.Sort(names)
	return names
}

// ModuleFiles returns the files that a model checker needs for module, by file
// name: its own and, of all modules that it extends or instantiates, directly or not,
// those of this folder. Standard modules come with the model checker. The error names the modules
// that exist.
func ModuleFiles(module string) (map[string][]byte, error) {
	files, err := moduleFiles(storedFiles(), module)
	for name, text := range files {
		files[name] = bytes.Clone(text)
	}
	return files, err
}

func moduleFiles(all map[string][]byte, module string) (map[string][]byte, error) {
	if _, ok := all[module+moduleSuffix]; !ok {
		return nil, fmt.Errorf("module %q: no such module, expected %s",
			module, strings.Join(Modules(), ", "))
	}
	files := map[string][]byte{}
	for pending := []string{module}; len(pending) > 0; pending = pending[1:] {
		name := pending[0] + moduleSuffix
		text, ours := all[name]
		if _, seen := files[name]; seen || !ours {
			continue
		}
		files[name] = text
		pending = append(append(pending, extends(text)...), instances(text)...)
	}
	return files, nil
}

// SHA256 returns the hash, in hex, of the module's text and of all modules that it
// extends or instantiates (the form is in the package comment); empty if there is no such module.
// The header "spec" of a trace holds SHA256("VSR").
func SHA256(module string) string {
	// A node needs only this hash. The shared copy of the files is never freed, so this reads its own.
	needed, err := moduleFiles(readEmbedded(), module)
	if err != nil {
		return ""
	}
	return SHA256Of(needed)
}

// SHA256Of is [SHA256] for any module, given the files of it and of all modules that it needs.
func SHA256Of(files map[string][]byte) string {
	whole := sha256.New()
	for _, name := range sortedNames(files) {
		sum := sha256.Sum256(files[name])
		fmt.Fprintf(whole, "%x  %s\n", sum, name)
	}
	return hex.EncodeToString(whole.Sum(nil))
}

// configFile is the key of a cfg's file in [Files], goldenFile of its golden file.
func configFile(cfg string) string { return path.Join("cfg", cfg+".cfg") }
func goldenFile(cfg string) string { return path.Join("golden", cfg+".json") }
