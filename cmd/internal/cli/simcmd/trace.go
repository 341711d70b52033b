package simcmd

import (
	"fmt"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/traces"
)

// traced is the trace that a run has written. The zero value stands for none.
type traced struct {
	file string
	// rejected reports that validation rejects the file.
	rejected bool
}

// writeTrace creates a trace, and lets a run write it. It keeps the file also if the run's checks
// fail, because it is wanted most then.
func (t *tool) writeTrace(
	file string, header traces.Header, run func(*traces.Writer) (rejected bool, err error),
) (traced, error) {
	writer, err := t.CreateTrace(file, header)
	if err != nil {
		return traced{}, err
	}
	rejected, err := run(writer)
	if err != nil {
		return traced{}, multierr.Append(err, writer.Abort())
	}
	return traced{file, rejected}, writer.Close()
}

// explain adds to the check of a failed run whether its trace shows the failure. A stall, for
// example, consists of steps that the specification allows.
func (t traced) explain(c *runner.Check) {
	if t.file == "" || c.Status != runner.Failed {
		return
	}
	name, verdict := t.file, "does not show this failure, so 'trace conform' accepts it"
	if name == cli.Dash {
		name = "standard output"
	}
	if t.rejected {
		verdict = "has a step that 'trace conform' rejects"
	}
	c.Detail += fmt.Sprintf("trace: %s %s\n", name, verdict)
}
