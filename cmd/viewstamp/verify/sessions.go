package verify

import (
	"fmt"

	"github.com/viewstamp/viewstamp/impl/clienttable"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/check/runner"
	"github.com/viewstamp/viewstamp/traces/sessions"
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
	type counts = sessions.Counts
	return walksJob("sessions/walks", walks, (*counts).Add, comparison[sessions.Bound, counts]{
		bounds: sessions.Large(),
		follow: func(b sessions.Bound, seed uint64) (counts, error) {
			n, err := sessions.FollowWalk(b, sessions.Production(), seed)
			if err != nil {
				return n, fmt.Errorf("walk %d of %s: %w", seed, b.Name, err)
			}
			return n, nil
		},
		defect: "a table that keeps no replies",
		defective: func(b sessions.Bound, seed uint64) (counts, error) {
			return sessions.FollowWalk(b, forgetful(), seed)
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
func forgetful() sessions.Maker {
	return sessions.Maker{
		New: func(c clienttable.Config) sessions.Table { return emptyReplies{clienttable.New(c)} },
		Restore: func(c clienttable.Config, snapshot []byte) (sessions.Table, error) {
			table, err := clienttable.Restore(c, snapshot)
			return emptyReplies{table}, err
		},
	}
}
