package verify

import (
	"fmt"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/drive/sessiondrive"
	"github.com/viewstamp/viewstamp/internal/runtime/clienttable"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// Keys of Check.Figures of the client table's job.
const (
	FigureExecuted = "executed"
	FigureAnswers  = "answers"
)

// Sessions is the job that drives the client table along random walks of the model of client
// sessions, so many at each bound, and compares the two after every step. The negative control
// is a table that keeps no replies, which must be found.
func Sessions(walks uint64) runner.Job {
	type counts = sessiondrive.Counts
	return walksJob("sessions/walks", walks, comparison[sessiondrive.Bound, counts]{
		bounds: sessiondrive.Large(),
		follow: func(b sessiondrive.Bound, seed uint64) (counts, error) {
			n, err := sessiondrive.FollowWalk(b, sessiondrive.Production(), seed)
			if err != nil {
				return n, fmt.Errorf("walk %d of %s: %w", seed, b.Name, err)
			}
			return n, nil
		},
		defect: "a table that keeps no replies",
		defective: func(b sessiondrive.Bound, seed uint64) (counts, error) {
			return sessiondrive.FollowWalk(b, forgetful(), seed)
		},
		counted: func(sum counts, f runner.Figures) string {
			f[FigureSteps], f[FigureExecuted] = float64(sum.Steps), float64(sum.Executed)
			f[FigureAnswers] = float64(sum.Answers)
			if sum.Executed == 0 || sum.Restored == 0 {
				return "requests and restored tables"
			}
			return ""
		},
	})
}

// emptyReplies is a table with a defect: it keeps a reply, but nothing of what it says.
type emptyReplies struct{ *clienttable.Table }

// Complete stores no body.
func (t emptyReplies) Complete(op wire.Op, _ []byte) clienttable.Answer {
	return t.Table.Complete(op, nil)
}

// forgetful makes such tables.
func forgetful() sessiondrive.Maker {
	return sessiondrive.Maker{
		New: func(c clienttable.Config) sessiondrive.Table { return emptyReplies{clienttable.New(c)} },
		Restore: func(c clienttable.Config, snapshot []byte) (sessiondrive.Table, error) {
			table, err := clienttable.Restore(c, snapshot)
			return emptyReplies{table}, err
		},
	}
}
