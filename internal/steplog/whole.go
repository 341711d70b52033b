package steplog

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/verdict/account"
)

// An object gives only some entries of a function, so a log that has lost a key still fits. The
// value {"#whole":v} says that each object in v has all of its keys.

// WholeKey is the only key of the object that marks a value as whole.
const WholeKey = "#whole"

// MarkWhole marks each value of a state as whole.
func MarkWhole(state map[string]any) {
	for name, value := range state {
		if IsPartial(value) {
			state[name] = map[string]any{WholeKey: value}
		}
	}
}

// Unmarked returns the value inside {"#whole":...}, or else the value itself.
func Unmarked(value any) (inner any, isWhole bool) {
	if object, _ := value.(map[string]any); len(object) == 1 {
		if inner, isWhole = object[WholeKey]; isWhole {
			return inner, true
		}
	}
	return value, false
}

// IsPartial reports whether a value has an object that may leave out keys.
func IsPartial(value any) bool {
	switch value := value.(type) {
	case []any:
		return slices.ContainsFunc(value, IsPartial)
	case map[string]any:
		for _, tag := range []string{"#bigint", "#set", "#tup", "#has"} {
			if inner, isTagged := value[tag]; isTagged && len(value) == 1 {
				return IsPartial(inner)
			}
		}
		_, isWhole := Unmarked(value)
		return len(value) > 0 && !isWhole
	}
	return false
}

// MissingKeys returns the part of a ledger which says that a value of a variable was partial.
func MissingKeys(name, where string) account.Part {
	part := account.Part{Kind: "missing keys of", Name: name, Where: where}
	part.Excuse(`an object may leave out keys; add --whole, or write {"#whole":...}`)
	return part
}
