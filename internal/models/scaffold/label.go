package scaffold

import "strings"

// ActionCall ties an action's label to TLA+ text. TLC omits the arguments on the edges of the
// graph that it dumps. A wrapper module therefore defines Operator == TRUE /\ Call for each action;
// TLC then writes the operator, which is read back as Label.
//
// It names a plain struct, so that its values are assignable to each model's own exported type.
type ActionCall = struct {
	// Operator is an identifier, unique among the calls: "ConfirmView_2_1".
	Operator string
	// Call is an expression of the module, without free names: "ConfirmView(2,1)".
	Call string
	// Label is the text of the action in the Go model.
	Label string
}

// Label returns "Name(1,2)", or "Name" if there are no arguments.
func Label(name string, arguments ...string) string {
	if len(arguments) == 0 {
		return name
	}
	return name + "(" + strings.Join(arguments, ",") + ")"
}

var operatorText = strings.NewReplacer("(", "_", ",", "_", ")", "", "{", "", "}", "")

// Call returns the call of an action whose label is valid TLA+.
func Call(label string) ActionCall {
	operator := operatorText.Replace(label)
	if operator == label {
		operator += "_" // The module already defines the bare name.
	}
	return ActionCall{Operator: operator, Call: label, Label: label}
}

// CallWith returns the call of an action whose arguments are spelled differently in TLA+ (tla)
// and in an identifier (words) than in its label.
func CallWith(name, label string, tla, words []string) ActionCall {
	call := ActionCall{Operator: name + "_" + strings.Join(words, "_"), Call: name, Label: label}
	if len(tla) > 0 {
		call.Call += "(" + strings.Join(tla, ", ") + ")"
	}
	return call
}

// Range returns the numbers from first to last, both included: the values of a parameter.
func Range(first, last int) (all []uint8) {
	for n := first; n <= last; n++ {
		all = append(all, uint8(n))
	}
	return all
}
