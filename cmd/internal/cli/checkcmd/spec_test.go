package checkcmd_test

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

// checkSpec runs "check --spec" with a line that begins with a folder of testdata/specs. The text
// is stdout and then stderr.
func checkSpec(t *testing.T, line string, more ...string) (status int, text string) {
	t.Helper()
	words := append(strings.Fields(line), more...)
	return checkFolder(t, filepath.Join("testdata", "specs", words[0]), words[1:]...)
}

func checkFolder(t *testing.T, dir string, arguments ...string) (status int, text string) {
	t.Helper()
	longtest.Skip(t)
	tlatest.Tools(t)
	status, stdout, stderr := program.Do(t, append([]string{"check", "--spec", dir}, arguments...)...)
	return status, stdout + stderr
}

func TestOwnSpecsGetTheirVerdictsWithAllThatTLCKnows(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]struct {
		status int
		texts  []string
	}{
		"liveness-race":     {cli.StatusFailed, []string{"StaysShut is violated"}},
		"action-property":   {cli.StatusFailed, []string{"Grows is violated in state 4"}},
		"action-constraint": {cli.StatusFailed, []string{"Below is violated in state 4"}},
		"lasso": {
			cli.StatusFailed, []string{"back to state 2: states 2 to 4 repeat forever"},
		},
		"evaluation-error": {
			cli.StatusFailed, []string{"invariant Bad", "<<1, 2>>", "   3  Next", "x = 2"},
		},
		"syntax-error":  {cli.StatusUsage, []string{"M.tla:7: Unknown operator: `y'"}},
		"needs-library": {cli.StatusUsage, []string{"Shelves", "--library"}},

		"needs-library --library testdata/specs/library": {cli.StatusPassed, nil},
		// Without --keep-going, a busy machine may leave the other properties undecided.
		"lock --cfg Safety --keep-going": {cli.StatusFailed, []string{
			"Idle is violated in state 2", "Few is also violated, in state 3", "these hold: TypeOK",
			`state[p1] = "in"`, "busy = TRUE", "found      check/Safety: a violation",
		}},
		"lock --cfg Safety --keep-going --set Procs=a --set Most=1": {cli.StatusFailed, []string{
			`state[a] = "in"`, "these hold: TypeOK, Few",
		}},
		"lock --cfg Liveness --keep-going": {cli.StatusFailed, []string{
			"Enters is violated", "stuttering: stays in state 1 forever", "these hold: Exists",
		}},

		"constants --cfg Empty":    {cli.StatusPassed, []string{"3 states"}},
		"constants --cfg False":    {cli.StatusFailed, []string{"Never is violated in state 1"}},
		"constants --cfg Post":     {cli.StatusUsage, []string{"does not know POSTCONDITION"}},
		"constants --cfg PostLast": {cli.StatusUsage, []string{"does not know POSTCONDITION"}},
		"constants --list":         {cli.StatusPassed, []string{"warning: skipping ", "Other.cfg; "}},

		"lock --cfg Symmetric":                    {cli.StatusUndecided, []string{"under SYMMETRY"}},
		"constrained-liveness":                    {cli.StatusUndecided, []string{"under CONSTRAINT"}},
		"lock --cfg Nothing":                      {cli.StatusUndecided, []string{"nothing was checked"}},
		"lock --cfg Misspelt":                     {cli.StatusUsage, []string{"Idel"}},
		"lock --cfg Safety --simulate":            {cli.StatusFailed, []string{"Idle is violated"}},
		"lock --cfg Nothing --simulate --walks 5": {cli.StatusUndecided, []string{"5 random walks"}},
	} {
		t.Run(line, func(t *testing.T) {
			t.Parallel()
			status, text := checkSpec(t, line)
			require.Equal(t, want.status, status, text)
			for _, part := range want.texts {
				assert.Contains(t, text, part)
			}
			assert.NotContains(t, text, "depth 0")
		})
	}
}

func TestAReportSaysWhatItsSearchHasReached(t *testing.T) {
	t.Parallel()
	const dead = "action DeadGuard: never taken; it got furthest where"
	passed, undecided := cli.StatusPassed, cli.StatusUndecided
	for line, want := range map[string]struct {
		status int
		texts  []string
	}{
		"untaken --cfg M": {passed, []string{
			"DeadLate: never", "DeadPlain: never", "DeadEmpty: never", "Next (M.tla:26): never taken",
			dead, "branch at M.tla:17: never", "for Zero (M.tla:30), a conjunct of Mixed", "Idle 0/2",
		}},
		// A report on several cfgs shows no details of a pass.
		"untaken --keep-going": {cli.StatusFailed, []string{dead, "Small (in the first state only)"}},

		"endless --time 15s": {undecided, []string{"in its queue", "Down: not taken so far"}},

		"endless --set Last=3": {cli.StatusFailed, []string{"--no-deadlock", "Down: the guard at"}},

		"endless --set Last=3 --no-deadlock --no-coverage": {passed, []string{"4 states", "was off"}},

		"no-cfg": {cli.StatusUsage, []string{
			"INIT Init\nNEXT Next", "Nobody = Nobody\n  Node = Node\n  Weight <- ", "INVARIANT TypeOK",
			"as Top.cfg",
		}},
		"unreadable --cfg Action":    {undecided, []string{"must be of forms"}},
		"unreadable --cfg Hidden":    {undecided, []string{"cannot handle"}},
		"unreadable --cfg Unbounded": {undecided, []string{"unbounded"}},
		"unreadable --cfg Large":     {undecided, []string{"Overflow"}},
		"unreadable --cfg Early":     {undecided, []string{"undefined"}},
	} {
		t.Run(line, func(t *testing.T) {
			t.Parallel()
			status, text := checkSpec(t, line)
			require.Equal(t, want.status, status, text)
			for _, part := range want.texts {
				assert.Contains(t, text, part)
			}
		})
	}
}

func TestAnActionThatIsTakenIndirectlyIsNotListed(t *testing.T) {
	t.Parallel()
	status, text := checkSpec(t, "indirect")
	require.Equal(t, cli.StatusPassed, status, text)
	assert.Contains(t, text, "by action: Next 6/")
	assert.NotContains(t, text, "never taken")
}

func TestAPassOfAnOwnSpecNeedsEvidence(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]struct {
		status int
		text   string
	}{
		"features --cfg Plain":                {cli.StatusPassed, "issues/1332"},
		"features --cfg View":                 {cli.StatusPassed, "2 states"},
		"features --cfg Level":                {cli.StatusPassed, "a state outside of Shallow"},
		"features --cfg Stored":               {cli.StatusPassed, "4 states"},
		"features --cfg Register --workers 1": {cli.StatusPassed, "outside of Counted"},
		"assume-only --cfg Sums":              {cli.StatusPassed, "checked: the assumptions"},
		"assume-only --cfg Comment":           {cli.StatusPassed, "checked: the assumptions"},
		"alias":                               {cli.StatusPassed, "does not know ALIAS"},
		"impossible-spec":                     {cli.StatusPassed, "satisfies the condition at M.tla:7"},
		"writes-json":                         {cli.StatusUndecided, "only a placeholder for Java"},
		"fresh-pluscal":                       {cli.StatusPassed, "states"},

		"always-in-spec --cfg Holds": {cli.StatusUndecided, "TLC ignores a conjunct []P"},
		"always-in-spec --cfg Fails": {cli.StatusUndecided, "may not allow this behaviour"},
		"always-in-spec --cfg Fair":  {cli.StatusPassed, "not checked: THEOREM Grows (M.tla:11)"},

		"features --cfg Register --workers 2": {cli.StatusUndecided, "add --workers 1"},
		"features --cfg ViewLive":             {cli.StatusUndecided, "under VIEW"},
		"features --cfg Clock":                {cli.StatusUndecided, `uses TLCGet("duration")`},
		"features --cfg Random":               {cli.StatusUndecided, "M.tla:15 uses RandomElement"},
		"features --cfg Pairs":                {cli.StatusUndecided, "issues/1302"},
		"features --cfg Type":                 {cli.StatusUndecided, "what a pass means with TYPE"},
		"infinite-bound":                      {cli.StatusUndecided, "non-enumerable"},
		"infinite-sets --cfg Filter":          {cli.StatusUndecided, "is not enumerable"},
		"infinite-sets --cfg Start":           {cli.StatusUndecided, "is not enumerable"},
		"infinite-sets --cfg Union":           {cli.StatusUndecided, "as in Nat <- Small"},
		"stops-early":                         {cli.StatusUndecided, "TLC stopped after"},
		"except-lost":                         {cli.StatusUndecided, "Slots.tla:7 applies Tail"},
		"except-nested":                       {cli.StatusUndecided, "Logs.tla:7 applies Tail"},
		"unsummed-pluscal":                    {cli.StatusUndecided, "may be stale"},

		"simulate-liveness --simulate --walks 20": {cli.StatusUndecided, "issues/204"},

		"features --cfg NoSpec": {cli.StatusUsage, "did not specify the initial state"},
		"last-step":             {cli.StatusFailed, "Idle is violated in state 2"},
		"stale-pluscal":         {cli.StatusUsage, "has changed since its translation"},
		"newer-tlc":             {cli.StatusUsage, `does not know the register "config"`},
		"java-property":         {cli.StatusUsage, "JAVA_TOOL_OPTIONS=-Dtlc2.tool.impl.Tool.cdot="},
		"trace-postcondition":   {cli.StatusUsage, "does not know POSTCONDITION: name a current"},
	} {
		t.Run(line, func(t *testing.T) {
			t.Parallel()
			if os.Getenv(tlc.EnvTools) != "" {
				t.Skip("these are the results of the pinned TLC")
			}
			status, text := checkSpec(t, line)
			require.Equal(t, want.status, status, text)
			assert.Contains(t, text, want.text)
			assert.LessOrEqual(t, strings.Count(text, "issues/1332"), 1)
		})
	}
}

func TestTheCounterexampleOfAnOwnSpecIsInTheJSONAndTheITF(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "lasso.itf.json")
	status, text := checkSpec(t, "lasso", "--json", "--itf", file)
	require.Equal(t, cli.StatusFailed, status, text)
	report, _, _ := strings.Cut(text, "\n")
	var all []struct {
		Property string
		ITF      json.RawMessage
	}
	require.NoError(t, json.Unmarshal(clitest.Checks(t, report)[0].Counterexamples, &all))
	require.Len(t, all, 1)
	assert.Equal(t, "Live", all[0].Property)
	written := clitest.Read(t, file)
	assert.JSONEq(t, written, string(all[0].ITF))
	assert.Contains(t, written, `"loop":1`)
	assert.Contains(t, written, `"x":{"#bigint":"3"}`)
}

func TestALibraryMayBeAJar(t *testing.T) {
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	require.NoError(t, w.AddFS(os.DirFS(filepath.Join("testdata", "specs", "library"))))
	require.NoError(t, w.Close())
	jar := clitest.Write(t, "modules.jar", archive.String())
	status, text := checkSpec(t, "needs-library", "--library", jar)
	require.Equal(t, cli.StatusPassed, status, text)

	t.Setenv(tlc.EnvTools, jar+string(filepath.ListSeparator)+tlatest.Tools(t).Jar)
	status, text = checkSpec(t, "needs-library")
	require.Equal(t, cli.StatusPassed, status, text)
}

func TestListShowsTheCfgsOfAFolder(t *testing.T) {
	t.Parallel()
	stdout, _ := program.Exits(t, cli.StatusPassed, "check --list --spec testdata/specs/lock")
	assert.Regexp(t, `Safety +Lock +TypeOK Few Idle +Procs=\{p1, p2\} Most=1\n`, stdout)
}

func TestBadInputGivesOneJSONObject(t *testing.T) {
	t.Parallel()
	stdout, stderr := program.Exits(t, cli.StatusUsage, "check --json --cfg no-such-cfg")
	var report struct {
		Passed *bool
		Error  string
	}
	require.NoError(t, json.Unmarshal([]byte(stdout), &report))
	assert.Equal(t, new(false), report.Passed)
	assert.Contains(t, report.Error, "no-such-cfg")
	assert.Contains(t, stderr, report.Error)

	_, stdout, _ = program.Do(t, "check", "--no-such-flag", "--json")
	require.NoError(t, json.Unmarshal([]byte(stdout), &report))
	assert.Contains(t, report.Error, "--no-such-flag")
}

func TestTheWorkerHintWaitsForTheServer(t *testing.T) {
	t.Parallel()
	probe, err := net.Listen("tcp4", "127.0.0.1:0")
	require.NoError(t, err)
	require.NoError(t, probe.Close())
	status, text := checkSpec(t, "action-property", "--serve", probe.Addr().String())
	require.Equal(t, cli.StatusUsage, status, text)
	assert.NotContains(t, text, "start a worker")
}

func TestAnErrorInALibraryPointsToItsJavaOverrides(t *testing.T) {
	t.Parallel()
	library := t.TempDir()
	require.NoError(t, os.CopyFS(library, fstest.MapFS{
		"Lib.tla":                 {Data: []byte("---- MODULE Lib ----\nNative(x) == <<>>[x]\n====\n")},
		"tlc2/overrides/Lib.java": {},
	}))
	status, text := checkSpec(t, "needs-override", "--library", library)
	require.Equal(t, cli.StatusUndecided, status, text)
	assert.Contains(t, text, "TLA+ definitions of Lib, because its Java overrides are missing")
}
