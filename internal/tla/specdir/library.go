package specdir

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/libraries"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// EnvLibrary is the environment variable that lists libraries for every command, as PATH does.
const EnvLibrary = "VIEWSTAMP_LIBRARY"

// LibraryHelp is the help of the flag --library.
const LibraryHelp = "with --spec: also take modules from this folder or jar, before those in " +
	EnvLibrary + "; may be repeated"

// IsOwn reports whether a module is the user's, and not a library's or TLC's. modules and classPath
// are those of a [Folder]. Without a class path, all of modules are the user's.
func IsOwn(modules map[string][]byte, classPath []string, module string) bool {
	source := slices.IndexFunc(classPath, func(dir string) bool {
		_, err := os.Stat(filepath.Join(dir, module+".tla"))
		return err == nil
	})
	// No folder has a file for a module that is appended to one of the user's.
	return modules[module+".tla"] != nil && source <= 0
}

// addLibrary makes the modules of a folder or a jar available to the modules of --spec. The jars
// in a folder count too. Of two modules with one name, the one that was added first is used.
// An error begins with the path.
func (f *Folder) addLibrary(path string) error {
	info, err := os.Stat(path)
	if err != nil {
		return fmt.Errorf("%s: %w; expected a folder of modules or a jar", path, errors.Unwrap(err))
	}
	absolute, err := filepath.Abs(path)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	if !info.IsDir() {
		if filepath.Ext(path) != ".jar" {
			return fmt.Errorf("%s: found a file, expected a folder of modules or a jar", path)
		}
		if !HasTLC(absolute) {
			f.ClassPath = append(f.ClassPath, absolute)
		}
		return nil
	}
	modules, err := readModules(path)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	jars := glob(absolute, "*.jar")
	if len(modules)+len(jars) == 0 {
		return fmt.Errorf("%s: found no .tla or .jar file; name the folder that has them, "+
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
	f.ClassPath = append(append(f.ClassPath, absolute), slices.DeleteFunc(jars, HasTLC)...)
	return nil
}

// HasTLC reports whether a file is a jar with TLC. Only one such jar may be on a class path, or one
// version would load the classes and modules that only the other has.
func HasTLC(path string) bool { return jarHas(path, "tlc2/TLC.class") }

// AboutOverrides returns a hint if TLC's account of an error leads through a module whose Java
// overrides are not compiled, or "". Some operators of CommunityModules work only as overrides.
func (f *Folder) AboutOverrides(detail string) string {
	for _, module := range f.uncompiled {
		position := regexp.MustCompile(`(?m)\d (in|of module) ` + regexp.QuoteMeta(module) + `$`)
		if position.MatchString(detail) {
			return libraries.Limit(module) + "TLC evaluated the TLA+ definitions of " + module +
				", because its Java overrides are missing. The two can differ, so name the library's jar " +
				"with --library"
		}
	}
	return ""
}

// AboutInfiniteSet returns the remedies for an error about a set that TLC cannot list, or "". TLC
// may not say where the set is, and IOEnv of IOUtils is one unless its Java override is used.
func (f *Folder) AboutInfiniteSet(message string) string {
	if !strings.Contains(message, "enumera") && !strings.Contains(message, "unbounded CHOOSE") {
		return ""
	}
	hint := "Replace the infinite set or the definition in the cfg, as in Nat <- Small"
	imported := lists.Filter(f.uncompiled, func(module string) bool {
		mention := regexp.MustCompile(`(EXTENDS|INSTANCE)[\s\w,]*\b` + regexp.QuoteMeta(module) + `\b`)
		return slices.ContainsFunc(f.Own, func(own string) bool {
			return mention.Match(f.Modules[own+".tla"])
		})
	})
	if len(imported) > 0 {
		hint += ". If it is in " + strings.Join(imported, " or ") + ", name the library's jar " +
			"with --library, because only that has the Java overrides"
	}
	return hint
}
