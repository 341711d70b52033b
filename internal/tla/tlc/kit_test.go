package tlc

import (
	"bytes"
	"cmp"
	"flag"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/tla/specdir"
)

var sharedSpecs = flag.Int("specs", 8, "the number of users' cfgs to check in a shared JVM")

// The subtests share one kit, because its build takes seconds.
func TestTheKit(t *testing.T) {
	t.Parallel()
	plain := *realTools(t)
	if !plain.Pinned {
		t.Skip("only the pinned jar has a kit")
	}
	plain.kit = kit{}
	cache := t.TempDir()
	outdated := filepath.Join(cache, "viewstamp", kitPrefix+"outdated")
	require.NoError(t, os.MkdirAll(outdated, 0o755))
	require.NoError(t, os.Chtimes(outdated, time.Unix(1e9, 0), time.Unix(1e9, 0)))
	ofOtherJava := filepath.Join(cache, "viewstamp", kitPrefix+"other")
	require.NoError(t, os.MkdirAll(ofOtherJava, 0o755))
	builds := 0
	command := func() *Tools {
		tools := plain
		place := surroundings{cacheDir: func() (string, error) { return cache, nil }}
		tools.kit = place.findKit(&tools, "")
		tools.PrepareStart(t.Context(), func(string) { builds++ })
		return &tools
	}
	command()
	require.Zero(t, builds, "the first command pays for no kit")
	require.False(t, command().kit.isReady)
	tools := command()
	require.Equal(t, 1, builds)
	require.True(t, tools.kit.isReady)
	require.NoDirExists(t, outdated)
	require.DirExists(t, ofOtherJava)

	t.Run("Java accepts the archive", func(t *testing.T) {
		options := append(tools.ClassOptions("", t.TempDir()), "-Xshare:on", "-version")
		output, err := exec.CommandContext(t.Context(), tools.Java, options...).CombinedOutput()
		require.NoError(t, err, "%s", output)
	})
	t.Run("a shared JVM reports what fresh ones do", func(t *testing.T) {
		compareWithFresh(t, &plain, tools)
	})
	t.Run("one JVM parses once and searches", func(t *testing.T) { parseAndSearch(t, tools) })
	t.Run("the kit exports what SANY does", func(t *testing.T) { compareExports(t, &plain, tools) })
	t.Run("a guest runs between searches", func(t *testing.T) { hostGuests(t, tools) })
	t.Run("several workers count every step", func(t *testing.T) { compareCounts(t, &plain, tools) })
	t.Run("no verdict depends on the stack or the age of a JVM", func(t *testing.T) {
		checkStackAndClock(t, &plain, tools)
	})
	t.Run("an idle JVM removes its folder when its input ends", func(t *testing.T) {
		shared, release := tools.Shared()
		_, err := shared.Check(t.Context(), choosing(`"ann"`, "n1"))
		require.NoError(t, err)
		w := shared.pool.idle[0]
		require.NoError(t, w.stdin.Close())
		require.Error(t, w.cmd.Wait())
		require.NoDirExists(t, w.folder.path)
		require.NoError(t, release())
	})
	t.Run("damage costs only time", func(t *testing.T) {
		for _, name := range []string{kitArchive, kitJar} {
			path := tools.kit.join(name)
			info, err := os.Stat(path)
			require.NoError(t, err)
			sound, err := os.ReadFile(path)
			require.NoError(t, err)
			damaged := slices.Clone(sound)
			damaged[len(damaged)/2] ^= 1
			for i, content := range [][]byte{damaged, sound[:len(sound)/2], sound} {
				require.NoError(t, os.Remove(path))
				require.NoError(t, os.WriteFile(path, content, 0o644))
				require.NoError(t, os.Chtimes(path, info.ModTime(), info.ModTime()))
				require.Equal(t, i == 2, readKit(tools.kit.dir).isReady, "%s, case %d", name, i)
			}
		}
		// Another process may remove the kit during a command.
		require.NoError(t, os.RemoveAll(tools.kit.dir))
		shared, release := tools.Shared()
		outcome, err := shared.Check(t.Context(), choosing(`"ann"`, "n1"))
		require.NoError(t, err)
		require.Equal(t, Violated, outcome.Status)
		require.NoError(t, release())
	})
}

// choosing returns a job whose counterexample shows the order of some strings and model values.
func choosing(strings, values string) Job {
	text := "---- MODULE Worker ----\nCONSTANT V\nVARIABLE x\nS == {" + strings + "}\n" +
		"Init == x = <<CHOOSE s \\in S : TRUE, CHOOSE v \\in V : TRUE, S>>\n" +
		"Next == x' = x\nOk == x[1] = \"none\"\n====\n"
	return Job{
		Files: map[string][]byte{"Worker.tla": []byte(text)}, Module: "Worker", Short: true,
		Config: "INIT Init NEXT Next INVARIANT Ok CONSTANT V = {" + values + "}",
	}
}

// lesson returns a job with many loops that violate its property. Fingerprints decide among them.
func lesson(t *testing.T, nodes string) Job {
	t.Helper()
	text, err := kitFiles.ReadFile("kit/Lesson.tla")
	require.NoError(t, err)
	return Job{
		Files: map[string][]byte{"Lesson.tla": text}, Module: "Lesson",
		Config: "SPECIFICATION Spec INVARIANT Typed PROPERTY Ends CONSTANT Node = {" + nodes + "}",
	}
}

// usersJobs returns a bounded job for each cfg of the specs that test "viewstamp check".
func usersJobs(t *testing.T) (jobs []Job) {
	t.Helper()
	dirs, err := filepath.Glob("../../../cmd/internal/cli/checkcmd/testdata/specs/*")
	require.NoError(t, err)
	for _, dir := range dirs {
		folder, err := specdir.Read(dir, nil)
		if err != nil || filepath.Base(dir) == "slow-assume" {
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(folder.Cfgs)) {
			config, err := os.ReadFile(folder.Cfgs[name])
			require.NoError(t, err)
			module := folder.NamedModule(folder.Cfgs[name])
			if module == "" && len(folder.Own) == 1 {
				module = folder.Own[0]
			}
			if module != "" {
				jobs = append(jobs,
					Job{Files: folder.Modules, Module: module, Config: string(config), StatesMax: 2000})
			}
		}
	}
	require.Greater(t, len(jobs), 80)
	return jobs
}

func compareWithFresh(t *testing.T, fresh, tools *Tools) {
	t.Helper()
	random := rand.New(rand.NewPCG(1, 2)) //nolint:forbidigo // The seed is fixed.
	shuffled := func(jobs []Job) []Job {
		random.Shuffle(len(jobs), func(i, j int) { jobs[i], jobs[j] = jobs[j], jobs[i] })
		return jobs
	}
	jobs := shuffled(usersJobs(t))
	jobs = shuffled(append(jobs[:min(*sharedSpecs, len(jobs))],
		choosing(`"ann", "bob", "+", "-"`, "n1, n2"), choosing(`"-", "+", "bob", "ann"`, "n2, n1"),
		choosing(`"zoe", "N_Case", "N_Body"`, "n1"), lesson(t, "a, b, c"), lesson(t, "c, n1, a")))
	shared, release := tools.Shared()
	defer func() { require.NoError(t, release()) }()
	report := func(tools *Tools, job Job) (o Outcome, said []string, isShared bool) {
		job.Printed = func(line string) { said = append(said, line) }
		outcome, err := tools.Check(t.Context(), job)
		require.NotNil(t, outcome, "%v", err)
		if err != nil {
			said = append(said, err.Error())
		}
		o = *outcome
		o.CPUSeconds, o.Output, o.isShared = 0, "", false // The output has times.
		return o, said, outcome.isShared
	}
	warm := 0
	for i, job := range jobs {
		job.Coverage, job.Short = i%3 != 2, true
		want, wantSaid, _ := report(fresh, job)
		got, gotSaid, isShared := report(shared, job)
		assert.Equal(t, want, got, "module %s with %s", job.Module, job.Config)
		assert.Equal(t, wantSaid, gotSaid, "module %s with %s", job.Module, job.Config)
		if idle := shared.pool.idle; isShared && len(idle) == 1 && idle[0].searches > 1 {
			warm++
		}
	}
	require.Greater(t, warm, len(jobs)/3, "many searches follow another one")
}

// checkStackAndClock checks an invariant that overflows Java's default stack, and one that reads
// TLC's clock.
func checkStackAndClock(t *testing.T, fresh, tools *Tools) {
	t.Helper()
	shared, release := tools.Shared()
	defer func() { require.NoError(t, release()) }()
	isSharedBy := func(tools *Tools, invariant string) bool {
		text := "---- MODULE M ----\nEXTENDS Naturals, TLC\nVARIABLE x\nRECURSIVE Sum(_)\n" +
			"Sum(n) == IF n = 0 THEN 0 ELSE 1 + Sum(n - 1)\nInit == x = 0\nNext == x' = 1000\n" +
			"Ok == " + invariant + "\n====\n"
		outcome, err := tools.Check(t.Context(), Job{
			Files: map[string][]byte{"M.tla": []byte(text)}, Module: "M",
			Config: "INIT Init NEXT Next INVARIANT Ok",
		})
		require.NoError(t, err)
		require.Equal(t, Clean, outcome.Status)
		return outcome.isShared
	}
	require.False(t, isSharedBy(fresh, "Sum(x) = x"))
	require.True(t, isSharedBy(shared, "Sum(x) = x"))
	require.False(t, isSharedBy(shared, `x >= 0 /\ TLCGet("duration") < 600`), "the clock is a JVM's")
}

// compareCounts has the kit's counters of coverage count what TLC's own do.
func compareCounts(t *testing.T, fresh, tools *Tools) {
	t.Helper()
	shared, release := tools.Shared()
	defer func() { require.NoError(t, release()) }()
	job := lesson(t, "")
	job.Config, job.Coverage = "SPECIFICATION Spec CONSTANT Node = {a, b, c, d, e, f}", true
	counts := func(tools *Tools, workers int) (all []int) {
		job.Workers = workers
		outcome, err := tools.Check(t.Context(), job)
		require.NoError(t, err)
		for _, action := range outcome.Counted {
			all = append(all, action.Steps)
			for _, count := range action.Counts {
				all = append(all, count.N)
			}
		}
		return all
	}
	want := counts(fresh, 1)
	require.Greater(t, slices.Max(want), 1000)
	for _, workers := range []int{3, 3, 1, 2} {
		require.Equal(t, want, counts(shared, workers), "%d workers", workers)
	}
}

// compareExports compares the kit's exporter with SANY's own, on users' modules, on strings that
// XML must escape, and on modules with mistakes.
func compareExports(t *testing.T, fresh, tools *Tools) {
	t.Helper()
	jobs := slices.CompactFunc(usersJobs(t), func(a, b Job) bool { return a.Module == b.Module })
	jobs = jobs[:min(*sharedSpecs/4, len(jobs))]
	for _, body := range []string{
		`S == <<"", " ", "<a> & ]]>", "\t\n\r\f\"\\", "é€😀` + "\x01\x7f\u0085\u2028" + `">>`,
		"S == (1", "S == T", "EXTENDS Absent",
	} {
		text := "---- MODULE M ----\n" + body + "\n====\n"
		jobs = append(jobs, Job{Files: map[string][]byte{"M.tla": []byte(text)}, Module: "M"})
	}
	shared, release := tools.Shared()
	defer func() { require.NoError(t, release()) }()
	trees := 0
	for _, job := range jobs {
		want, wantErr := fresh.Export(t.Context(), job)
		got, err := shared.Export(t.Context(), job)
		assert.Equal(t, wantErr, err, job.Module)
		assert.Equal(t, string(want), string(bytes.TrimSpace(got)), job.Module)
		if err == nil {
			trees++
		}
	}
	require.Greater(t, trees, 1)
	require.Less(t, trees, len(jobs))
}

func parseAndSearch(t *testing.T, tools *Tools) {
	t.Helper()
	shared, release := tools.Shared()
	defer func() { require.NoError(t, release()) }()
	job := lesson(t, "a, b")
	job.ClassPath = []string{t.TempDir()}
	want, err := tools.Export(t.Context(), job)
	require.NoError(t, err)
	var first *worker
	for searches := range 2 {
		tree, err := shared.Export(t.Context(), job)
		require.NoError(t, err)
		require.Equal(t, string(bytes.TrimSpace(want)), string(bytes.TrimSpace(tree)))
		_, err = shared.Check(t.Context(), job)
		require.NoError(t, err)
		first = cmp.Or(first, shared.pool.idle[0])
		require.Equal(t, []*worker{first}, shared.pool.idle)
		require.Equal(t, searches+1, first.searches)
	}

	require.NoError(t, os.WriteFile(filepath.Join(job.ClassPath[0], "Other.class"), nil, 0o644))
	outcome, err := shared.Check(t.Context(), job)
	require.NoError(t, err)
	require.False(t, outcome.isShared, "a user's classes get a JVM of their own")
}
