package spectest_test

import (
	"cmp"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/spectest"
)

// specs is the path of the package's testdata.
var specs string

// The tests run in a temporary folder, because each failure is saved below the working one.
func TestMain(m *testing.M) {
	var err error
	specs, err = filepath.Abs("testdata")
	if err != nil {
		log.Fatal(err)
	}
	dir, err := os.MkdirTemp("", "spectest-")
	if err == nil {
		err = os.Chdir(dir)
	}
	if err != nil {
		log.Fatal(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	m.Run()
}

// recorder keeps the output of a test that may fail.
type recorder struct {
	testing.TB
	text     strings.Builder
	isFailed bool
}

func (r *recorder) Log(args ...any)                 { fmt.Fprintln(&r.text, args...) }
func (r *recorder) Logf(format string, args ...any) { r.Log(fmt.Sprintf(format, args...)) }

func (r *recorder) Fatal(args ...any) {
	r.isFailed = true
	r.Log(args...)
	runtime.Goexit()
}

// outcome calls Run with a spec of testdata or an absolute path, and returns its result and its
// output.
func outcome(
	t *testing.T, spec string, start func() spectest.Driver, o spectest.Options,
) (hasPassed bool, text string) {
	t.Helper()
	if !filepath.IsAbs(spec) {
		spec = filepath.Join(specs, spec)
	}
	r, done := &recorder{TB: t}, make(chan struct{})
	go func() {
		defer close(done)
		spectest.Run(r, spec, start, o)
	}()
	<-done
	return !r.isFailed, r.text.String()
}

// module writes a module M with a body, and returns the path of its cfg.
func module(t *testing.T, body string) string {
	t.Helper()
	dir := t.TempDir()
	text := "---- MODULE M ----\nEXTENDS Integers, Sequences\n" + body + "\n====\n"
	require.NoError(t, os.WriteFile(filepath.Join(dir, "M.tla"), []byte(text), 0o644))
	cfg := filepath.Join(dir, "M.cfg")
	require.NoError(t, os.WriteFile(cfg, []byte("INIT Init\nNEXT Next\n"), 0o644))
	return cfg
}

// trial is one call of Run with its result.
type trial struct {
	body    string
	start   func() spectest.Driver
	options spectest.Options
	// fails has a text of the failure. If it is empty, the code must pass.
	fails string
	// logs and omits have a text that the output must have, and one that it must not.
	logs, omits string
	// hasBubble sets Options.Bubble.
	hasBubble bool
	// isLong leaves the trial out under -short. Each one starts Java.
	isLong bool
}

// fewSteps leaves 11 walks.
const fewSteps = 50

func runTrials(t *testing.T, trials map[string]trial) {
	t.Helper()
	needTLC(t)
	for name, c := range trials {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if c.isLong {
				longtest.Skip(t)
			}
			if c.hasBubble {
				c.options.Bubble = t
			}
			c.options.Steps = cmp.Or(c.options.Steps, fewSteps)
			hasPassed, text := outcome(t, module(t, c.body), c.start, c.options)
			assert.Equal(t, c.fails == "", hasPassed, text)
			assert.Contains(t, text, c.fails)
			assert.Contains(t, text, c.logs)
			if c.omits != "" {
				assert.NotContains(t, text, c.omits)
			}
		})
	}
}

// driverOf returns a driver whose state is the value behind a pointer.
func driverOf(state any, actions map[string]any) spectest.Driver {
	return spectest.Driver{Actions: actions, State: func() any { return state }}
}

func names(all ...string) []string { return all }

// needTLC skips a test where TLC is missing. Run itself fails there.
func needTLC(t *testing.T) {
	t.Helper()
	tlatest.Tools(t)
}
