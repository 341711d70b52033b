package ownspec_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/validate"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
)

// patience is long enough never to decide a test.
const patience = 10 * time.Minute

// start returns an evaluator. That takes two starts of Java, so each test shares one among its
// cases.
func start(t *testing.T, source stepper.Source) *stepper.Stepper {
	t.Helper()
	skipIfUnavailable := func(err error) {
		if _, missing := errors.AsType[*tlc.Unavailable](err); missing && !tlc.Required() {
			t.Skip("SKIPPED: ", err)
		}
		require.NoError(t, err)
	}
	tools, err := tlc.Locate(t.Context())
	skipIfUnavailable(err)
	spec, err := source.Load()
	require.NoError(t, err)
	outline, err := stepper.ReadOutline(t.Context(), tools, spec)
	require.NoError(t, err)
	running, err := stepper.Start(t.Context(), tools, spec, outline, patience)
	skipIfUnavailable(err)
	t.Cleanup(func() { require.NoError(t, running.Close()) })
	return running
}

// check validates the texts as the logs n1, n2 and so on.
func check(
	t *testing.T, spec *stepper.Stepper, options validate.Options, texts ...string,
) *validate.Result {
	t.Helper()
	var logs []*steplog.Log
	for i, text := range texts {
		path := filepath.Join(t.TempDir(), fmt.Sprint("n", i+1))
		require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
		log, err := steplog.Read(path, &spec.Vocabulary)
		require.NoError(t, err)
		for _, e := range log.Events {
			e.File = filepath.Base(path)
		}
		logs = append(logs, log)
	}
	options.Patience, options.Progress = patience, func(int, int) {}
	result, err := validate.Run(spec, logs, options)
	require.NoError(t, err)
	return result
}
