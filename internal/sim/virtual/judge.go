package virtual

import (
	"context"
	"fmt"

	lin "github.com/viewstamp/viewstamp/linearizability"
)

// HistorySteps bounds the search of one key, so that the verdict is the same on any machine.
const HistorySteps = 2_000_000

// Judge returns what is wrong with a history, or why that could not be decided. Both are empty if
// the history is linearizable.
func Judge(h *lin.History) (violation, undecided string, err error) {
	report, err := lin.Check(context.Background(), h,
		lin.CheckOptions{Workers: 1, StepsMax: HistorySteps})
	if err != nil {
		return "", "", fmt.Errorf("check history of model %s: %w", h.Model, err)
	}
	report.Seconds = 0 // the text must be the same each time
	switch report.Verdict {
	case lin.Violation:
		return report.Summary(), "", nil
	case lin.Undecided:
		return "", report.Summary(), nil
	case lin.Linearizable:
	}
	return "", "", nil
}
