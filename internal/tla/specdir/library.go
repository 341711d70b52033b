package specdir

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// addLibrary makes the modules of a folder or a jar available to the modules of --spec. The jars
// in a folder count too. Of two modules with one name, the one that was added first is used.
func (f *Folder) addLibrary(path string) error {
	info, err := os.Stat(path)
	if err != nil {
		return fmt.Errorf("--library: %w; expected a folder of modules or a jar", err)
	}
	absolute, err := filepath.Abs(path)
	if err != nil {
		return fmt.Errorf("--library %s: %w", path, err)
	}
	if !info.IsDir() {
		if filepath.Ext(path) != ".jar" {
			return fmt.Errorf("--library %s: found a file, expected a folder of modules or a jar", path)
		}
		f.ClassPath = append(f.ClassPath, absolute)
		return nil
	}
	modules, err := readModules(path)
	if err != nil {
		return fmt.Errorf("--library: %w", err)
	}
	jars := glob(absolute, "*.jar")
	if len(modules)+len(jars) == 0 {
		return fmt.Errorf("--library %s: found no .tla or .jar file; name the folder that has them, "+
			"such as CommunityModules/modules", path)
	}
	for name, text := range modules {
		if _, taken := f.Modules[name]; !taken {
			f.Modules[name] = text
		}
	}
	for _, source := range glob(path, "tlc2/overrides/*.java") {
		if _, err := os.Stat(strings.TrimSuffix(source, ".java") + ".class"); err != nil {
			f.uncompiled = append(f.uncompiled, Stem(source))
		}
	}
	f.ClassPath = append(append(f.ClassPath, absolute), jars...)
	return nil
}

// AboutOverrides returns a hint if TLC's account of an error leads through a module whose Java
// overrides are not compiled, or "". Some operators of CommunityModules work only as overrides.
func (f *Folder) AboutOverrides(detail string) string {
	for _, module := range f.uncompiled {
		position := regexp.MustCompile(`(?m)\d (in|of module) ` + regexp.QuoteMeta(module) + `$`)
		if position.MatchString(detail) {
			return "TLC evaluated the TLA+ definitions of " + module + ", because --library has its " +
				"Java overrides only as source. The two can differ, so name the library's jar instead"
		}
	}
	return ""
}
