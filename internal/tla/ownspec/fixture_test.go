package ownspec_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/validate"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
)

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
	options.Patience, options.Progress = tlatest.Patience, func(int, int) {}
	result, err := validate.Run(spec, logs, options)
	require.NoError(t, err)
	return result
}
