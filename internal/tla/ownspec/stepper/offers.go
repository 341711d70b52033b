package stepper

// GuardKind says who must see to a guard. Guards.java has the same names.
type GuardKind string

// The kinds of guard. Only the first two forbid an input.
const (
	GuardCheck   GuardKind = "check"   // It reads a variable, or an argument that is no message.
	GuardSet     GuardKind = "set"     // It is the set of an \E, and was empty.
	GuardAddress GuardKind = "address" // It reads a message, and no variable.
	GuardSwitch  GuardKind = "switch"  // It reads only constants.
	GuardCaller  GuardKind = "caller"  // It stands outside of the action.
)

// SeenGuard is a formula without primes on the way to a step.
type SeenGuard struct {
	Place Place
	Kind  GuardKind
}

// Offers returns, for each of some actions, the calls that the next-state relation offers in a
// state. Each is a [Step] that leads nowhere, and lists its false guards in [Step.Waived]. A value
// from one of the variables networks is a message.
func (s *Stepper) Offers(in State, actions, networks []string) ([]Answer, error) {
	return s.StepsOfEach(in, actions, offersQuery(networks))
}

// Attempts is [Stepper.Offers], but also passes over the false guards that stand outside of each
// action, as in id < MaxID /\ Serve.
func (s *Stepper) Attempts(in State, actions []string) ([]Answer, error) {
	return s.StepsOfEach(in, actions, Query{Waive: true, Label: true, waivesOuter: true})
}

// AnnounceOffers says that [Stepper.Offers] will soon be called with these arguments.
func (s *Stepper) AnnounceOffers(in State, actions, networks []string) {
	s.AnnounceSteps(in, actions, offersQuery(networks))
}

func offersQuery(networks []string) Query {
	q := Query{Waive: true, Label: true, State: map[string]any{}}
	for _, name := range networks {
		q.State[name] = nil
	}
	return q
}
