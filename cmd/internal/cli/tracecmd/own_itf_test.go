package tracecmd_test

import (
	"path/filepath"
	"testing"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/checkcmd"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
)

func TestAnExportedCounterexampleIsATraceOfItsSpec(t *testing.T) {
	t.Parallel()
	needJava(t)
	for name, cfg := range map[string]string{
		"relay": "Relay", "mixed": "Mixed", "replaced": "Replaced", "labelled": "Labelled",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			spec := " --spec ../checkcmd/testdata/specs/" + name
			file := " " + filepath.Join(t.TempDir(), "x.itf.json")
			clitest.With(checkcmd.Command).Expect(t, "check --cfg "+cfg+" --itf"+file+spec, cli.StatusFailed)
			program.Expect(t, "trace conform --strict --cfg Steps"+spec+file, cli.StatusPassed)
		})
	}
}
