package checkcmd_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/spec"
)

func TestNoEmbeddedFilePassesInPlaceOfAnEditedOne(t *testing.T) {
	t.Chdir(t.TempDir())
	program.Expect(t, "spec export spec", cli.StatusPassed)
	write := func(name, text string) {
		require.NoError(t, os.WriteFile("spec/"+name, []byte(text), 0o600))
	}
	normal := string(spec.Files()["Normal.tla"])
	write("Normal.tla", strings.ReplaceAll(normal, "\n", " \\* A remark.\r\n"))
	write("Core.tla", "edited")
	write("cfg/VSR/ci-111.cfg", "edited")
	program.Expect(t, "check --cfg ci-110", cli.StatusPassed)
	program.Expect(t, "check --cfg ci-111", cli.StatusUsage, "ci-111.cfg differs")

	write("Normal.tla", "edited")
	for _, flags := range []string{
		"--cfg ci-110", "--cfg ci-110 --set MaxCrash=1", "--bug no_nonce", "--cfg ci-110 --golden",
		"--cfg ci-110 --write-golden .", "--all", "--mutants", "--core --all",
	} {
		program.Expect(t, "check "+flags, cli.StatusUsage, ".tla differs from the file")
	}
}
