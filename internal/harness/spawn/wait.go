package spawn

import (
	"net/http"
	"testing"
	"time"
)

// Patience bounds every wait. Only a test that hangs reaches it, even on a busy machine.
const Patience = 4 * time.Minute

// pollPause is the time between two looks at a condition. A look can cost a node a request.
const pollPause = 20 * time.Millisecond

// Eventually waits until a condition holds. It gives up early if the test has already failed. The
// condition runs on the caller's goroutine, so it may end the test.
func Eventually(t testing.TB, what string, holds func() bool) {
	t.Helper()
	deadline := time.Now().Add(Patience)
	for !holds() {
		if t.Failed() || time.Now().After(deadline) {
			t.Fatalf("gave up waiting until %s", what)
		}
		time.Sleep(pollPause)
	}
}

// IsReady reports whether the node with an admin address answers 200 to /readyz.
func IsReady(admin string) bool {
	web := http.Client{Timeout: Patience}
	response, err := web.Get("http://" + admin + "/readyz")
	return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK
}

// AwaitReady waits until the node with an admin address is ready.
func AwaitReady(t testing.TB, admin string) {
	t.Helper()
	Eventually(t, "the node at "+admin+" is ready", func() bool { return IsReady(admin) })
}
