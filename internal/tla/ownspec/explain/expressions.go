package explain

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/term"
)

// Expression is a definition of the root module whose value a run shows beside the variables.
type Expression struct {
	// Name is that of the definition, and Label is what the run calls it.
	Name, Label string
}

// noValue stands for an expression that TLC cannot evaluate in a state. A note gives the cause.
var noValue = &term.Term{Text: "(no value)"}

// withExpressions adds the values of the run's expressions to what each state shows.
func (x *explainer) withExpressions(shown []*term.Term) []*term.Term {
	for _, expression := range x.run.Expressions {
		label := term.NewString(expression.Label)
		if shown[0].At(label) != nil { // It is a variable, or a field of the ALIAS.
			continue
		}
		for i, state := range x.run.States {
			var value *term.Term
			x.ask(expression.Label+" has no value in some states", func() (err error) {
				value, err = x.spec.Evaluate(expression.Name, state)
				return err
			})
			if value == nil {
				value = noValue
			}
			shown[i] = term.NewFunction(append(slices.Clone(shown[i].Keys), label),
				append(slices.Clone(shown[i].Parts), value))
		}
	}
	return shown
}
