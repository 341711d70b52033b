package tracecmd_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
)

func TestPlayShowsWhereTheHostsRefuse(t *testing.T) {
	t.Parallel()
	stdout, _ := program.Exits(t, cli.StatusPassed, "trace play core_no_nonce")
	require.Contains(t, stdout, "23. BeginAdopt r2 view=1 op=none")
	require.Contains(t, stdout, "The hosts refuse this step.")
	require.Contains(t, stdout, "With the defect no_nonce, Core refuses r2 BeginAdopt")

	_, stderr := program.Exits(t, cli.StatusUsage, "trace play no_nonse")
	require.Contains(t, stderr, "no_nonce")
}

func TestASavedRunPlaysAgainHoweverAnEditorHasSavedIt(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "mine.run")
	program.Exits(t, cli.StatusPassed, "trace play core_volatile_view --save", file)
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	edited := "\ufeff" + strings.ReplaceAll(string(text), "\n", " \r\n")
	require.NoError(t, os.WriteFile(file, []byte(edited), 0o600))
	stdout, _ := program.Exits(t, cli.StatusPassed, "trace play", file)
	require.Contains(t, stdout, "Restart r2: view=1 log_view=0 head=none")

	require.NoError(t, os.WriteFile(file, append(text, "Restart r9\n"...), 0o600))
	_, stderr := program.Exits(t, cli.StatusUsage, "trace play", file)
	require.Regexp(t, `mine.run: line \d+: found "r9"`, stderr)
}

func TestPlayTakesAnIncidentsNumberAndWalks(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "failure.run")
	stdout, stderr := program.Exits(t, cli.StatusPassed, "trace play 4632 --walks 5 --save", file)
	require.Contains(t, stdout, "play/iggy_4632")
	require.Contains(t, stdout, "play/walks")
	require.Contains(t, stderr, "was not written")
	require.NoFileExists(t, file)
}
