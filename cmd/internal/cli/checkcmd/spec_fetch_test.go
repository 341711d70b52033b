package checkcmd_test

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/tla/libraries"
)

func TestFetchRefusesAMirrorWithOtherFiles(t *testing.T) {
	mirror := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer mirror.Close()
	t.Setenv(libraries.EnvMirror, mirror.URL)
	for _, name := range []string{"HOME", "XDG_CACHE_HOME", "LocalAppData"} {
		t.Setenv(name, t.TempDir())
	}
	program.Expect(t, "spec fetch", cli.StatusUsage, "/LICENSE: it has sha256", libraries.EnvMirror)
}
