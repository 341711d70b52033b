package tlatest

import (
	"errors"
	"testing"
	"time"

	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
)

// Patience is long enough never to decide a test.
const Patience = 10 * time.Minute

// Tools returns Java and TLC's jar.
func Tools(t *testing.T) *tlc.Tools {
	t.Helper()
	tools, err := tlc.Locate(t.Context())
	skipIfUnavailable(t, err)
	return tools
}

// Start returns an evaluator with its outline. That takes two starts of Java, so a test should
// share one among its cases.
func Start(t *testing.T, source stepper.Source) *stepper.Stepper {
	t.Helper()
	running := StartWithoutOutline(t, source)
	must(t, running.NeedOutline())
	return running
}

// StartWithoutOutline returns an evaluator, which is closed at the end of the test.
func StartWithoutOutline(t *testing.T, source stepper.Source) *stepper.Stepper {
	t.Helper()
	spec, err := source.Load()
	must(t, err)
	running, err := stepper.Start(t.Context(), Tools(t), spec, nil, Patience)
	skipIfUnavailable(t, err)
	t.Cleanup(func() { must(t, running.Close()) })
	return running
}

func skipIfUnavailable(t *testing.T, err error) {
	t.Helper()
	if _, missing := errors.AsType[*tlc.Unavailable](err); missing && !tlc.Required() {
		t.Skip("SKIPPED: ", err)
	}
	must(t, err)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
