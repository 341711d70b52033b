package tlc

import (
	"bufio"
	"bytes"
	"fmt"
	"os"

	"go.uber.org/multierr"
)

// countSteps sets [Outcome.Steps] from a dump. TLC's own count has a step once for each way to take
// it, and it has the steps that change nothing.
func countSteps(f folder, o *Outcome) (err error) {
	file, err := os.Open(f.join(dumpName))
	if err != nil {
		return fmt.Errorf("count the steps: %w", err)
	}
	defer multierr.AppendInvoke(&err, multierr.Close(file))
	steps := map[[2]int64]struct{}{}
	lines := bufio.NewScanner(file)
	lines.Buffer(nil, dumpLineMax)
	for lines.Scan() {
		from, rest, err := cutFingerprint(lines.Bytes())
		rest, isEdge := bytes.CutPrefix(rest, arrow)
		if err != nil || !isEdge { // The line has a state, or is for a program that draws.
			continue
		}
		to, _, err := cutFingerprint(rest)
		if err != nil {
			return fmt.Errorf("count the steps: %w", err)
		}
		if from != to {
			steps[[2]int64{from, to}] = struct{}{}
		}
	}
	o.Steps = len(steps)
	return lines.Err()
}
