package checkcmd_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli/checkcmd"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
)

var program = clitest.With(checkcmd.Command, checkcmd.SpecCommand)

func TestOwnBoundsAndCfgFiles(t *testing.T) {
	t.Parallel()
	program.Expect(t, "check --cfg ci-110 --set maxcrash=1", 0, "13,503 states", "spec: embedded")
	program.Expect(t, "check --cfg ci-110 --set MaxCrash=1 --bug no_nonce", 1, "PrepareOKBacked",
		"--set MaxCrash=1 --bug no_nonce")
	program.Expect(t, "check --cfg ci-110 --set MaxCrush=1", 2, "MaxCrash")
	program.Expect(t, "check --cfg ci-110 --set MaxCrash=-1", 2, "natural number")
	program.Expect(t, "check --cfg ci-110 --set LazyLogView=1", 2, "TRUE or FALSE")
	program.Expect(t, "check --cfg ci-110 --set N=9", 2, "N is 9")
	program.Expect(t, "check --set N=3", 2, "--cfg")
	program.Expect(t, "check --cfg ci-110 --set MaxView=9 --simulate --walks 20", 3, "20 random walks")

	cfg := string(spec.Files()["cfg/ci-110.cfg"])
	file := func(from, to string) string {
		require.Contains(t, cfg, from)
		return "check --cfg " + clitest.Write(t, "my.cfg", strings.ReplaceAll(cfg, from, to))
	}
	program.Expect(t, file("\n", " \r\n"), 0, "2,321 states")
	program.Expect(t, file("SPECIFICATION Spec", "INIT Init\nNEXT Next"), 0, "2,321 states")
	program.Expect(t, file("CHECK_DEADLOCK FALSE", ""), 1, "Deadlock", "CHECK_DEADLOCK FALSE")
	program.Expect(t, file("INVARIANTS", `\*`), 3, "nothing was checked")
	program.Expect(t, file("INVARIANTS", "CONSTRAINT"), 2, "my.cfg:12", "--engine tlc")
	program.Expect(t, file(cfg, "SPECIFICATION Spec"), 2, "--module")
}

// Each module's counterexample must survive the types that ITF gives to its values.
func TestACounterexampleOfEachModuleIsReadBack(t *testing.T) {
	t.Parallel()
	manifest, err := spec.Read()
	require.NoError(t, err)
	shortest := map[string]spec.Cfg{}
	for _, c := range manifest.Cfgs {
		least, seen := shortest[c.Module]
		if !c.IsClean() && len(c.Config.Properties) == 0 && c.Tier != spec.TierNever &&
			(!seen || c.Counterexample < least.Counterexample) {
			shortest[c.Module] = c
		}
	}
	require.NotEmpty(t, shortest)
	for _, c := range shortest {
		file := filepath.Join(t.TempDir(), "x.itf.json")
		program.Expect(t, "check --cfg "+c.Name+" --itf "+file, 0)
		program.Expect(t, "check --cfg "+c.Name+" --replay "+file, 1, " is violated in ")
	}
}

func TestTLCChecksOwnBoundsAndASpecOnDisk(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "mine")
	program.Expect(t, "spec export "+dir, 0)
	program.Expect(t, "spec export "+dir, 2, "new or empty")
	program.Expect(t, "check --spec "+dir+" --cfg ci-110 --engine go", 0, "spec: "+dir)
	normal := string(spec.Files()["Normal.tla"])
	edit := func(from, to string) {
		require.Contains(t, normal, from)
		require.NoError(t, os.WriteFile(filepath.Join(dir, "Normal.tla"),
			[]byte(strings.Replace(normal, from, to, 1)), 0o600))
	}
	edit(">= ReplicationQuorum", ">= 1")
	program.Expect(t, "check --spec "+dir+" --cfg ci-110 --engine go", 3, "only TLC")

	if testing.Short() { // The manual's page on own questions checks the same edit with TLC.
		return
	}
	tlatest.Tools(t)
	program.Expect(t, "check --spec "+dir+" --cfg ci-110", 1, "AckedDurable",
		"no longer corresponds to Normal.tla")
	edit("ClientRequest(p) ==", "ClientRequest(p) = =")
	program.Expect(t, "check --spec "+dir+" --cfg ci-110", 2, "Normal")
	program.Expect(t, "check --cfg ci-110 --set MaxCrash=1 --engine tlc", 0, "13,503 states")
}
