package compat

import (
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
)

// Users run the checkers in their CI, so a new refusal of an old kind of input is a break.
func TestUsersKindsOfInputKeepTheirExitStatus(t *testing.T) {
	t.Parallel()
	skipIfShort(t)
	folder := filepath.Join("testdata", "checkers")
	_, noPython := exec.LookPath("python3")
	for _, row := range lines(t, filepath.Join(folder, "statuses.txt")) {
		command, text, _ := strings.Cut(row, " # ")
		status, arguments, _ := strings.Cut(command, " ")
		t.Run(arguments, func(t *testing.T) {
			t.Parallel()
			if strings.Contains(arguments, "--spec") || strings.Contains(arguments, "--engine tlc") {
				tlatest.Tools(t)
			}
			if strings.Contains(arguments, "recovery/") && noPython != nil {
				t.Skip("SKIPPED: ", noPython)
			}
			got := program{t: t, dir: folder}.run(strings.Fields(arguments)...)
			output := got.stdout + got.stderr
			require.Equal(t, status, strconv.Itoa(got.status), output)
			require.Contains(t, output, text)
		})
	}
}
