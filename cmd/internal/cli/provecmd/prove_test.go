package provecmd_test

import (
	"archive/zip"
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/provecmd"
	"github.com/viewstamp/viewstamp/internal/tla/prove"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

var program = clitest.With(provecmd.Command)

func proveWith(t *testing.T, arguments ...string) (status int, text string) {
	t.Helper()
	var output bytes.Buffer
	status = program.Run(t.Context(), append([]string{"prove"}, arguments...), &output, &output)
	return status, output.String()
}

func TestProveRefusesBadArguments(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"Reads":                             "unknown module",
		"--bug no_nonce":                    "need a module",
		"VSR --limit 0":                     "--limit 0: expected 1 to",
		"VSR --confirm -1":                  "--confirm -1: expected 0 to",
		"VSR --only (":                      "--only: ",
		"--spec ../checkcmd/testdata/specs": "found no proof",
		"--spec prove.go":                   "expected a .tla file",
		"VSR --infer":                       "--infer needs --spec",
		"VSR --time 1s":                     "--time needs --infer",
	} {
		status, text := proveWith(t, strings.Fields(line)...)
		assert.Equal(t, cli.StatusUsage, status, line)
		assert.Contains(t, text, want, line)
	}
}

// needTools skips a long test in a short run, and where Java or Z3 is missing.
func needTools(t *testing.T) {
	t.Helper()
	longtest.Skip(t)
	skipWithoutTools(t)
}

func skipWithoutTools(t *testing.T) {
	t.Helper()
	_, err := prove.LocateSolver(t.Context())
	if err == nil {
		_, err = tlc.Locate(t.Context())
	}
	if err != nil && !prove.Required() {
		t.Skipf("SKIPPED: %v", err)
	}
}

func TestEachSampleProofGetsItsVerdict(t *testing.T) {
	t.Parallel()
	needTools(t)
	const confirmed = "confirmed by TLC on"
	for folder, want := range map[string]struct {
		status int
		text   string
	}{
		"local_instance_leaders": {cli.StatusFailed, "Lead does not keep None"},
		"named_instance":         {cli.StatusFailed, "Next does not keep Claim"},
		"payload_reply":          {cli.StatusFailed, "Next does not keep Claim"},
		"named_primed_param":     {cli.StatusFailed, "Next does not keep Claim"},
		"named_override":         {cli.StatusFailed, "Next does not keep Claim"},
		"axiom_number":           {cli.StatusFailed, "the axiom Small is false"},
		"recursive_arg":          {cli.StatusFailed, "recursively"},
		"outsider_as_number":     {cli.StatusFailed, "TLC finds that Shapes is false in state 1"},

		"duplicate_next":        {cli.StatusUsage, "MProof.tla:3: Operator Next already defined"},
		"proof_of_other_module": {cli.StatusUsage, "does not extend M"},
		"other_next":            {cli.StatusUsage, "not about the one in M.tla:5"},
		"recursive_action":      {cli.StatusUsage, "Down is recursive and assigns variables"},

		"axiom_fast_quorum":     {cli.StatusFailed, "It is false for N = 7"},
		"theorem_renamed":       {cli.StatusUsage, "AllFinish needs a definition"},
		"finite_subsets_of_nat": {cli.StatusUsage, "this set may be infinite"},
		"fair_and_stops":        {cli.StatusUndecided, "TLC found no behaviour"},
		"premise_never_reached": {cli.StatusUndecided, "satisfies its premise"},
		"spec_has_more_actions": {cli.StatusUndecided, "each step of Crash is a step of Next"},
		"pluscal_stale":         {cli.StatusUndecided, "may be stale"},
		"choose_largest_set":    {cli.StatusPassed, confirmed},
		"safety_always_formula": {cli.StatusPassed, confirmed},
		"least_element":         {cli.StatusPassed, "and Ends"},
		"fair_until_it_stops":   {cli.StatusPassed, "and Ends"},

		"axiom_index": {cli.StatusUndecided, "the axiom Idle involves the number 100"},
		"except_lost": {cli.StatusUndecided, "issues/1145"},

		"payload_true":     {cli.StatusPassed, confirmed},
		"needs_mbqi":       {cli.StatusPassed, "N = 3: all 16 states"},
		"values":           {cli.StatusPassed, "all 2 states\n"},
		"own_safety":       {cli.StatusPassed, confirmed},
		"renamed_safety":   {cli.StatusPassed, "in Scope: Small"},
		"dependent_typeok": {cli.StatusPassed, confirmed},
		"label":            {cli.StatusPassed, confirmed},
		"choose_none":      {cli.StatusPassed, "assumed: constant None: it has the type"},
		"case_action":      {cli.StatusPassed, confirmed},
		"is_finite":        {cli.StatusPassed, confirmed},
		"tuples":           {cli.StatusPassed, "confirmed by TLC on 3 instances"},
	} {
		t.Run(folder, func(t *testing.T) {
			t.Parallel()
			status, text := proveWith(t, "--spec", filepath.Join("testdata", folder))
			assert.Equal(t, want.status, status, text)
			assert.Contains(t, text, want.text)
		})
	}
}

func TestALibraryInTLAToolsIsFound(t *testing.T) {
	needTools(t)
	folder := t.TempDir()
	require.NoError(t, os.CopyFS(folder, os.DirFS(filepath.Join("testdata", "label"))))
	library, err := os.ReadFile(filepath.Join(folder, "M.tla"))
	require.NoError(t, err)
	require.NoError(t, os.Remove(filepath.Join(folder, "M.tla")))
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	require.NoError(t, w.AddFS(fstest.MapFS{"M.tla": {Data: library}}))
	require.NoError(t, w.Close())
	t.Setenv(tlc.EnvTools, clitest.Write(t, "library.jar", archive.String()))
	program.Expect(t, "prove --spec "+folder, cli.StatusPassed, "confirmed by TLC on 1 instance")
}

func TestProveReadsModulesAsEditorsSaveThem(t *testing.T) {
	t.Parallel()
	needTools(t)
	const module = "---- MODULE MProof ----\nEXTENDS Naturals\nVARIABLE x \\* größe\nInit == x = 0\n" +
		"Next == x' = x + 1\nShapes == x \\in Nat\nInductive == Shapes\nSafety == Shapes\n====\n"
	for _, c := range []struct {
		module string
		status int
		text   string
	}{
		{module, cli.StatusPassed, "proved by Z3"},
		{"\ufeff" + strings.ReplaceAll(module, "\n", " \r\n"), cli.StatusPassed, "proved by Z3"},
		{strings.Replace(module, "ö", "\xf6", 1), cli.StatusPassed, "proved by Z3"},
		{strings.Replace(module, "x + 1", "x - 1", 1), cli.StatusFailed, "Next does not keep Shapes"},
		{strings.Replace(module, "x + 1", "y", 1), cli.StatusUsage, "MProof.tla:5"},
		{strings.Replace(module, "x + 1", "x ^ 2", 1), cli.StatusUsage, "MProof.tla:5: ^ is outside"},
		{strings.Replace(module, "MODULE MProof", "MODULE M", 1), cli.StatusUsage, "MProof"},
		{"", cli.StatusUsage, "MProof.tla: the file is empty"},
	} {
		folder := filepath.Join(t.TempDir(), "my spec")
		require.NoError(t, os.Mkdir(folder, 0o755))
		require.NoError(t, os.WriteFile(filepath.Join(folder, "MProof.tla"), []byte(c.module), 0o644))
		status, text := proveWith(t, "--spec", folder, "--confirm", "20")
		assert.Equal(t, c.status, status, text)
		assert.Contains(t, text, c.text)
	}
}
