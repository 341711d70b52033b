//go:build unix

package docs

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// fakeKubectl answers each look at the pods with the next paragraph of the file "pods", and logs
// each deletion with the number of that paragraph.
const fakeKubectl = `#!/bin/sh
cd "$(dirname "$0")"
case "$1 $2" in
"get statefulset") echo 3 new 2 2 ;;
"get pods") echo >>looks; awk -v RS= -v n="$(wc -l <looks)" 'NR == n' pods ;;
"delete pod") echo "$3 at $(($(wc -l <looks)))" >>deleted ;;
esac
`

func TestTheRolloutStopsNoPodWhileAnotherIsDown(t *testing.T) {
	t.Parallel()
	looks := []string{
		"p0,old,True, p1,old,True, p2,old,True,",
		"p0,old,True, p1,old,True, p2,old,True,2026-01-01", // The pod is being deleted.
		"p0,old,True, p1,old,True,",
		"p0,old,False, p1,old,True, p2,new,False,",
		"p0,old,False, p1,old,True, p2,new,True,", // Kubernetes would delete p1 here.
		"p0,new,, p1,old,True, p2,new,True,",
		"p0,new,True, p1,old,True, p2,new,True,",
		"p0,new,True, p1,new,False, p2,new,True,",
		"p0,new,True, p1,new,True, p2,new,True,",
	}
	dir := t.TempDir()
	pods := strings.ReplaceAll(strings.Join(looks, "\n\n"), " ", "\n")
	require.NoError(t, os.WriteFile(filepath.Join(dir, "pods"), []byte(pods), 0o600))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "kubectl.sh"), []byte(fakeKubectl), 0o600))
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	// A function stands in, because a file that this process has just written may be too busy to run.
	roll := exec.CommandContext(ctx, "sh", "-c", `kubectl() { sh "$FAKE" "$@"; }; . "$0"`,
		"../examples/deploy/kubernetes/roll.sh")
	roll.Env = append(os.Environ(), "FAKE="+filepath.Join(dir, "kubectl.sh"), "ROLL_PAUSE=0")
	out, err := roll.CombinedOutput()
	require.NoError(t, err, "%s", out)
	deleted, err := os.ReadFile(filepath.Join(dir, "deleted"))
	require.NoError(t, err)
	assert.Equal(t, "p2 at 1\np0 at 5\np1 at 7\n", string(deleted))
}
