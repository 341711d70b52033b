package scaffold

import (
	"fmt"
	"reflect"
	"regexp"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Names holds the names of an enum's members, indexed by value. Members start at 1.
type Names[E ~uint8] []string

// Of returns the name of a member, or the type and number, as in "Bug(99)", if e is no member.
func (n Names[E]) Of(e E) string {
	if e == 0 || int(e) >= len(n) {
		return fmt.Sprintf("%s(%d)", reflect.TypeFor[E]().Name(), uint8(e))
	}
	return n[e]
}

// All returns the members in ascending order.
func (n Names[E]) All() []E {
	return lists.Span(1, E(len(n)-1))
}

var word = regexp.MustCompile(`OK|ID|[A-Z][a-z]*`)

// BugsOf returns the mutants for which a struct of [Switches] has fields, in their order.
func BugsOf[S any, B ~string]() []B {
	return lists.Map(reflect.VisibleFields(reflect.TypeFor[S]()), func(f reflect.StructField) B {
		return B(strings.ToLower(strings.Join(word.FindAllString(f.Name, -1), "_")))
	})
}

// Switches returns a struct of bools in which the field of each given mutant is true. A search
// tests mutants millions of times, so it reads fields instead of comparing strings. The field of
// "ack_over_hole" is AckOverHole, ignoring case. A mutant without a field panics.
func Switches[S any, B ~string](bugs []B) S {
	var switches S
	for _, bug := range bugs {
		name := strings.ReplaceAll(string(bug), "_", "")
		field := reflect.ValueOf(&switches).Elem().FieldByNameFunc(func(field string) bool {
			return strings.EqualFold(field, name)
		})
		if !field.CanSet() {
			panic(fmt.Sprintf("mutant %q has no exported field in %T", bug, switches))
		}
		field.SetBool(true)
	}
	return switches
}
