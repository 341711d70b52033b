package tlc

import (
	"archive/zip"
	"bytes"
	"context"
	"crypto/sha256"
	"embed"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/gofrs/flock"
	"go.uber.org/multierr"
)

//go:embed kit
var kitFiles embed.FS

// kit is a folder in the cache that makes the pinned TLC start fast. It has a jar with the classes
// of kit/, and Java's archive of all classes that a check loads, already parsed and verified.
//
// The first command only creates the folder. A later command that finds it knows that the cache is
// kept, and fills it. So a job in CI that runs one check does not pay for a kit.
type kit struct {
	dir string // Empty if there can be no kit.
	// isBuilt says that the files are as the build has left them. isReady adds that it succeeded.
	isBuilt, isReady bool
}

const (
	kitPrefix   = "archive-"
	kitJar      = "helpers.jar"
	kitArchive  = "classes.jsa"
	kitStamp    = "stamp"
	kitLockName = "archive.lock"
	kitIdleMax  = 30 * 24 * time.Hour
)

// replacedClasses are the classes of TLC for which kit/ has a faster stand-in.
var replacedClasses = []string{
	"tla2sany.xml.XMLExporter",
	"util.TLAFlightRecorder",
	"tlc2.tool.management.TLCStandardMBean",
	"tlc2.util.statistics.CounterStatistic",
}

// findKit looks for the kit of some tools. Java ties an archive to its own build, and to the paths
// and the times of the jars.
func (s surroundings) findKit(t *Tools, javaSaid string) kit {
	cache, cacheErr := s.cacheDir()
	jar, jarErr := os.Stat(t.Jar)
	if !t.Pinned || t.isPlain || cacheErr != nil || jarErr != nil {
		return kit{}
	}
	digest := sha256.New()
	fmt.Fprintln(digest, cache, t.Java, javaBuild.FindAllString(javaSaid, -1))
	fmt.Fprintln(digest, t.Jar, jar.ModTime().Unix())
	names, _ := fs.Glob(kitFiles, "kit/*") // The pattern is well formed.
	for _, name := range names {
		text, _ := kitFiles.ReadFile(name) // It is embedded.
		fmt.Fprintf(digest, "%s", text)
	}
	return readKit(filepath.Join(cache, "viewstamp", fmt.Sprintf(kitPrefix+"%.8x", digest.Sum(nil))))
}

// readKit checks the files of a kit, because Java trusts them.
func readKit(dir string) kit {
	k := kit{dir: dir}
	if stamp, err := os.ReadFile(k.join(kitStamp)); err == nil {
		actual, isComplete := k.stamp()
		k.isBuilt = string(stamp) == actual
		k.isReady = k.isBuilt && isComplete
	}
	return k
}

func (k kit) join(name string) string { return filepath.Join(k.dir, name) }

// stamp describes the jar and the archive as they are now.
func (k kit) stamp() (text string, isComplete bool) {
	for _, name := range []string{kitJar, kitArchive} {
		file, err := os.Open(k.join(name))
		if err != nil {
			return "no " + name + "\n", false
		}
		sum := crc32.NewIEEE()
		_, readErr := io.Copy(sum, file)
		info, statErr := file.Stat()
		if multierr.Combine(readErr, statErr, file.Close()) != nil {
			return "no " + name + "\n", false
		}
		text += fmt.Sprintf("%s %08x %d\n", name, sum.Sum32(), info.ModTime().Unix())
	}
	return text, true
}

// ClassOptions returns the options that tell Java where its classes are. own is a folder with
// classes of the caller, or "". more is as for [Tools.ClassPath].
func (t *Tools) ClassOptions(own string, more ...string) []string {
	var options []string
	path := append([]string{own}, t.ClassPath(more...)...)
	if t.kit.isReady {
		// The class path must begin as that of the archive. If Java still refuses the archive, it
		// silently does without.
		path = slices.Concat([]string{t.kit.join(kitJar), t.Jar, own}, path[2:])
		options = []string{
			"-Xshare:auto", "-XX:SharedArchiveFile=" + t.kit.join(kitArchive), "-Xlog:cds*=off:stderr",
		}
	}
	path = slices.DeleteFunc(path, func(entry string) bool { return entry == "" })
	return append(options, "-cp", strings.Join(path, string(filepath.ListSeparator)))
}

// PrepareStart makes Java start faster in later commands. A command calls it once, after its
// verdict. It calls began before any work that takes seconds. A failure costs only time, so it is
// not reported.
func (t *Tools) PrepareStart(ctx context.Context, began func(what string)) {
	k := t.kit
	if k.isBuilt {
		now := time.Now() //nolint:forbidigo // It marks the kit as used.
		_ = os.Chtimes(k.dir, now, now)
		return
	}
	if k.dir == "" || ctx.Err() != nil {
		return
	}
	if _, err := os.Stat(k.dir); err != nil {
		_ = os.MkdirAll(k.dir, 0o755)
		return
	}
	lock := flock.New(filepath.Join(filepath.Dir(k.dir), kitLockName))
	defer func() { _ = lock.Close() }()
	// Some network file systems have no locks. The stamp then exposes a clash of two builds.
	if isLocked, err := lock.TryLock(); err == nil && !isLocked || readKit(k.dir).isBuilt {
		return
	}
	removeUnusedKits(filepath.Dir(k.dir))
	if os.RemoveAll(k.dir) != nil || os.Mkdir(k.dir, 0o755) != nil {
		return
	}
	began("building a class archive, so that Java starts faster next time")
	// A Java that cannot build a kit, such as a JRE, gets a stamp too. So it is asked only once.
	err := t.buildKit(ctx)
	if _, hasRefused := errors.AsType[*exec.ExitError](err); err == nil ||
		hasRefused && ctx.Err() == nil {
		stamp, _ := k.stamp()
		_ = os.WriteFile(k.join(kitStamp), []byte(stamp), 0o644)
	}
}

// removeUnusedKits removes the kits that no command has used for [kitIdleMax]. The others may
// belong to another Java or another release.
func removeUnusedKits(cache string) {
	entries, _ := os.ReadDir(cache)
	for _, entry := range entries {
		info, err := entry.Info()
		if err == nil && strings.HasPrefix(entry.Name(), kitPrefix) &&
			time.Since(info.ModTime()) > kitIdleMax { //nolint:forbidigo // No verdict depends on it.
			_ = os.RemoveAll(filepath.Join(cache, entry.Name()))
		}
	}
}

// buildKit writes the jar and then the archive.
func (t *Tools) buildKit(ctx context.Context) (err error) {
	work := t.kit.join("kit")
	defer func() { err = multierr.Append(err, os.RemoveAll(work)) }()
	if err := os.CopyFS(t.kit.dir, kitFiles); err != nil {
		return err
	}
	java := func(args ...string) error {
		cmd := exec.CommandContext(ctx, t.Java, t.Arguments(shortRun, plainOutput,
			[]string{"-Dfile.encoding=UTF-8", "-Djava.io.tmpdir=" + work}, args)...)
		cmd.Dir, cmd.WaitDelay = work, killedWaitMax
		return cmd.Run()
	}
	sources, _ := fs.Glob(os.DirFS(work), "*.java") // The pattern is well formed.
	if err := java(append([]string{
		"-m", "jdk.compiler/com.sun.tools.javac.Main", "-proc:none", "-nowarn",
		"-XDstringConcat=inline", "-cp", t.Jar, "-d", "classes",
	}, sources...)...); err != nil {
		return err
	}
	var jar bytes.Buffer
	packer := zip.NewWriter(&jar)
	if err := multierr.Combine(packer.AddFS(os.DirFS(filepath.Join(work, "classes"))), packer.Close(),
		os.WriteFile(t.kit.join(kitJar), jar.Bytes(), 0o644)); err != nil {
		return err
	}
	path := t.kit.join(kitJar) + string(filepath.ListSeparator) + t.Jar
	err = java("-XX:DumpLoadedClassList=loaded", "-cp", path, "viewstamp.Lesson")
	// The lesson ends with the violation of a temporal property.
	if ended, ok := errors.AsType[*exec.ExitError](err); !ok || ended.ExitCode() != exitProperty {
		return multierr.Append(err, errors.New("the lesson has not ended in its violation"))
	}
	if err := java("-Xshare:dump", "-XX:SharedClassListFile=loaded",
		"-XX:SharedArchiveFile="+kitArchive, "-cp", path); err != nil {
		return err
	}
	return os.Rename(filepath.Join(work, kitArchive), t.kit.join(kitArchive))
}
