package stepper

import (
	"fmt"

	"github.com/viewstamp/viewstamp/internal/steplog"
)

// CallOfBranch returns the call by which a [Query] selects a part of the next-state relation that
// has no name. Branch.java reads it.
func CallOfBranch(p Place) steplog.Call {
	return steplog.Call{Action: fmt.Sprintf("line %d, col %d to line %d, col %d of module %s", p.Line,
		p.Column, p.LastLine, p.LastColumn, p.Module)}
}
