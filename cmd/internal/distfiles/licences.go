package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// program is the package whose modules an archive must credit.
const program = "github.com/viewstamp/viewstamp/cmd/viewstamp"

// systems are those of .goreleaser.yaml. Each links a few modules of its own.
var systems = []string{"linux", "darwin", "windows"}

var legalFile = regexp.MustCompile(`(?i)^(licen[cs]e|copying|notice|patents)`)

// writeLicences copies the licence files of each linked module to a folder of that module's path.
func writeLicences(folder string) error {
	modules, err := linkedModules()
	if err != nil {
		return err
	}
	for module, dir := range modules {
		if err := copyLicences(dir, filepath.Join(folder, module)); err != nil {
			return fmt.Errorf("copy the licence of %s: %w", module, err)
		}
	}
	return nil
}

// linkedModules returns the folders of the program's modules, by their paths. The standard library
// has the path "go".
func linkedModules() (map[string]string, error) {
	const format = `{{if .Standard}}go {{.Root}}{{else if not .Module.Main}}` +
		`{{.Module.Path}} {{.Module.Dir}}{{end}}`
	modules := map[string]string{}
	for _, system := range systems {
		list := exec.Command("go", "list", "-deps", "-f", format, program)
		list.Env, list.Stderr = append(os.Environ(), "GOOS="+system, "CGO_ENABLED=0"), os.Stderr
		out, err := list.Output()
		if err != nil {
			return nil, fmt.Errorf("list the modules for %s: %w", system, err)
		}
		for line := range strings.Lines(string(out)) {
			if module, dir, found := strings.Cut(strings.TrimSpace(line), " "); found {
				modules[module] = dir
			}
		}
	}
	return modules, nil
}

func copyLicences(from, to string) error {
	entries, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(to, 0o755); err != nil {
		return err
	}
	copied := 0
	for _, entry := range entries {
		if entry.IsDir() || !legalFile.MatchString(entry.Name()) {
			continue
		}
		text, err := os.ReadFile(filepath.Join(from, entry.Name()))
		if err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(to, entry.Name()), text, 0o644); err != nil {
			return err
		}
		copied++
	}
	if copied == 0 {
		return fmt.Errorf("found no file such as LICENSE in %s", from)
	}
	return nil
}
