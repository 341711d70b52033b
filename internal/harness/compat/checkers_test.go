package compat

import (
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/tla/tlc"
)

// Users run the checkers in their CI, so a new refusal of an old kind of input is a break.
func TestUsersKindsOfInputKeepTheirExitStatus(t *testing.T) {
	t.Parallel()
	skipIfShort(t)
	folder := filepath.Join("testdata", "checkers")
	_, noJava := tlc.Locate(t.Context())
	_, noPython := exec.LookPath("python3")
	for _, row := range lines(t, filepath.Join(folder, "statuses.txt")) {
		command, text, _ := strings.Cut(row, " # ")
		status, arguments, _ := strings.Cut(command, " ")
		t.Run(arguments, func(t *testing.T) {
			t.Parallel()
			needsJava := strings.Contains(arguments, "--spec") || strings.Contains(arguments, "--engine tlc")
			if needsJava && noJava != nil && !tlc.Required() {
				t.Skip("SKIPPED: ", noJava)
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
