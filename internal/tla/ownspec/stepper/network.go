package stepper

import (
	"github.com/viewstamp/viewstamp/internal/steplog"
)

// NoState stands before the first state of a run.
const NoState = -1

// Sending is the claim that a step has added some messages to a variable.
type Sending struct {
	// Variable is a set, a bag or a sequence of messages, or a function of those. Network.java has
	// the rules.
	Variable string
	// Initial is the first state of the run. The step leads From one state To another.
	Initial, From, To State
	// Messages is a logged array, or an object of those by link. Nil stands for none. Each object
	// within a message must have all of its keys.
	Messages any
}

// Gain is the messages that a step adds to one link.
type Gain struct {
	// Link is the variable, with its keys if it has several links, as in inbox[n1].
	Link     string
	Messages []any
}

// comparison is the evaluator's answer to a [Sending].
type comparison struct {
	Fits  bool
	Gains []Gain
}

func (claim Sending) request() []byte {
	whole := map[string]any{steplog.WholeKey: claim.Messages}
	call := steplog.Call{Action: claim.Variable, Args: []any{claim.Initial, claim.To, whole}}
	return request("sent", claim.From, Query{Call: call})
}

// CompareSent reports whether a claim is true, and returns what the step does add.
func (s *Stepper) CompareSent(claim Sending) (fits bool, gains []Gain, err error) {
	answer, err := askOnce[comparison](s, claim.request())
	return answer.Fits, answer.Gains, err
}

// AnnounceSent says that [Stepper.CompareSent] will soon be called with a claim.
func (s *Stepper) AnnounceSent(claim Sending) {
	s.announce(questionOf[comparison](claim.request()))
}
