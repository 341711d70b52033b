package spectest_test

import (
	"fmt"
	"log"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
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

// outcome calls Run with a spec of testdata, and returns its result and its output.
func outcome(
	t *testing.T, spec string, start func() spectest.Driver, o spectest.Options,
) (hasPassed bool, text string) {
	t.Helper()
	r, done := &recorder{TB: t}, make(chan struct{})
	go func() {
		defer close(done)
		spectest.Run(r, filepath.Join(specs, spec), start, o)
	}()
	<-done
	return !r.isFailed, r.text.String()
}

// needTLC skips a test where TLC is missing. Run itself fails there.
func needTLC(t *testing.T) {
	t.Helper()
	tlatest.Tools(t)
}
