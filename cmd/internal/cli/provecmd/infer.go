package provecmd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/tla/prove"
	"github.com/viewstamp/viewstamp/internal/util/input"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// errUnsaved says that the proof module cannot take the inferred invariant.
var errUnsaved = errors.New("--infer must write to the proof module")

// checkInference refuses the flags that do not go with --infer, or not without it.
func (q *request) checkInference(hasTime bool) error {
	switch {
	case !q.infers && hasTime:
		return errors.New("--time needs --infer; --limit bounds the solver")
	case !q.infers:
		return nil
	case q.folder == "":
		return errors.New("--infer needs --spec DIR, because it writes to a proof module there")
	case q.only != "":
		return errors.New("--infer needs all obligations; remove --only")
	case q.patience <= 0:
		return fmt.Errorf("--time %v: expected more than 0", q.patience)
	}
	return nil
}

// check checks one module. With --infer it first completes the module, on disk and in files.
func (q *request) check(
	ctx context.Context, report *cli.Report, files map[string][]byte, module string, c *runner.Check,
) error {
	if !q.infers {
		return prove.Check(ctx, files, module, q.options, c)
	}
	name := module + prove.Suffix
	path := filepath.Join(q.folder, name+".tla")
	text, err := readWritable(path)
	if err != nil {
		return fmt.Errorf("%w: %w", errUnsaved, err)
	}
	save := func(changed string) error {
		// The search can take minutes, and the user may have gone on editing.
		if now, err := readWritable(path); err != nil || now != text {
			return fmt.Errorf("%w, but %s has changed during the search; run it again", errUnsaved, path)
		}
		if err := os.WriteFile(path, []byte(changed), 0o644); err != nil {
			return fmt.Errorf("%w: %w", errUnsaved, err)
		}
		saved, err := readModules(q.folder)
		files[name+".tla"] = saved[name+".tla"]
		report.Spec.Modules[name] = hashOf(files, name)
		return err
	}
	show := func(progress string) { report.Bar.Show(module+": "+progress, 0, -1) }
	in := prove.Inference{Time: q.timeEach, Progress: show, Text: text, Save: save}
	return prove.Infer(ctx, files, module, q.options, in, c)
}

// readWritable returns the text of a file. It fails if the file cannot be written.
func readWritable(path string) (string, error) {
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return "", err
	}
	if err := file.Close(); err != nil {
		return "", err
	}
	// A comment in Latin-1 and a byte order mark should stay as they are. Only UTF-16 is decoded.
	if raw, err := os.ReadFile(path); err != nil || bytes.Contains(raw, []byte("====")) {
		return string(raw), err
	}
	return input.ReadFile(path)
}
