package provecmd_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/internal/tla/prove"
)

// sample is a copy of a folder of testdata/infer.
type sample string

func copySample(t *testing.T, name string) sample {
	t.Helper()
	needTools(t)
	return copyFolder(t, name)
}

func copyFolder(t *testing.T, name string) sample {
	t.Helper()
	folder := t.TempDir()
	require.NoError(t, os.CopyFS(folder, os.DirFS(filepath.Join("testdata", "infer", name))))
	return sample(folder)
}

func (s sample) read(t *testing.T, file string) string {
	t.Helper()
	return clitest.Read(t, filepath.Join(string(s), file))
}

func (s sample) replace(t *testing.T, file, old, replacement string) {
	t.Helper()
	text := s.read(t, file)
	require.Contains(t, text, old)
	text = strings.ReplaceAll(text, old, replacement)
	require.NoError(t, os.WriteFile(filepath.Join(string(s), file), []byte(text), 0o644))
}

func (s sample) expect(t *testing.T, flags string, status int, want string) {
	t.Helper()
	arguments := append(strings.Fields(flags), "--confirm", "0", "--spec", string(s))
	got, text := proveWith(t, arguments...)
	assert.Equal(t, status, got, text)
	assert.Contains(t, text, want)
}

// inferring has a time limit that only catches a hang.
const inferring = "--infer --time 30m"

func TestAnInferredInvariantIsSavedAndProved(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{
		"votes": "Overlap(Member)",
		"terms": "m.epoch <= epoch",
		"queue": `ProofInductive == Shapes /\ Short /\ Inferred1`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := copySample(t, name)
			s.replace(t, "MProof.tla", "\n", "\r\n")
			before := strings.TrimSuffix(s.read(t, "MProof.tla"), "====\r\n")
			s.expect(t, inferring, cli.StatusPassed, want)
			after := s.read(t, "MProof.tla")
			assert.True(t, strings.HasPrefix(after, before), after)
			assert.Equal(t, strings.Count(after, "\n"), strings.Count(after, "\r\n"))
			s.expect(t, "", cli.StatusPassed, "proved by Z3")
		})
	}
}

func TestInferenceShowsTheWayToAViolation(t *testing.T) {
	t.Parallel()
	skipWithoutTools(t)
	s := copyFolder(t, "votes")
	s.replace(t, "M.tla", "* 2 >", "* 2 >=")
	s.expect(t, inferring, cli.StatusFailed, "OneLeader is false in a reachable state")
	assert.NotContains(t, s.read(t, "MProof.tla"), "INFERRED")
}

func TestASearchThatStopsIsUndecidedAndALaterOneReplacesItsResult(t *testing.T) {
	t.Parallel()
	s := copySample(t, "terms")
	s.expect(t, "--infer --time 1ns", cli.StatusUndecided, "it reached --time 1ns")
	s.expect(t, inferring, cli.StatusPassed, "inferred 1 conjunct")
	s.replace(t, "MProof.tla", ` /\ Inferred1`, "")
	s.expect(t, "", cli.StatusFailed, "This conjunct excludes the first state")
	s.expect(t, inferring, cli.StatusPassed, "inferred 1 conjunct")
	assert.Equal(t, 1, strings.Count(s.read(t, "MProof.tla"), "BEGIN INFERRED"))
}

func TestTheTimeBoundsTheCheckOfTheResultToo(t *testing.T) {
	t.Parallel()
	s := copySample(t, "terms")
	_, text := proveWith(t, "--infer", "--time", "1ms", "--spec", string(s))
	assert.Contains(t, text, "it reached --time 1ms")
	assert.NotContains(t, text, "with this invariant")
}

func TestATimeThatEndsAtOnceIsNoMissingTool(t *testing.T) {
	t.Setenv(prove.EnvRequire, "1")
	copyFolder(t, "terms").expect(t, "--infer --time 1ns", cli.StatusUndecided, "it reached --time")
}

func TestInferenceAccusesOnlyWithinScope(t *testing.T) {
	t.Parallel()
	copySample(t, "constant-function").expect(t, inferring, cli.StatusPassed, "proved by Z3")
	s := copySample(t, "five-nodes")
	s.expect(t, inferring, cli.StatusFailed, "With N = 5")
	s.replace(t, "MProof.tla", `Nat \ {0}`, "1..4")
	s.expect(t, inferring, cli.StatusPassed, "proved by Z3")
}

func TestInferenceLeavesTheLivenessOfASpecificationAlone(t *testing.T) {
	t.Parallel()
	copySample(t, "own-liveness").expect(t, inferring, cli.StatusPassed, "definition Liveness")
}

func TestTheTheoremsOfALibraryAreNoPartOfAProof(t *testing.T) {
	t.Parallel()
	folder := string(copySample(t, "library-flag"))
	status, text := proveWith(t, "--spec", folder, "--library", filepath.Join(folder, "lib"),
		"--infer", "--time", "30m", "--confirm", "0")
	assert.Equal(t, cli.StatusPassed, status, text)
	assert.NotContains(t, text, "OfTheLibrary")
}
