package spec

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Config is what a cfg file says: which behaviours of a module to check, at which
// bounds, for what.
type Config struct {
	// Specification is the formula of the behaviours, "Spec".
	Specification string
	// Constants are the values of the module's constants, in the file's order.
	Constants Constants
	// Invariants and Properties are the definitions to check, in the file's order.
	Invariants []string
	Properties []string
	// CheckDeadlock says whether a state without successor is an error. It is TRUE
	// for TLC where the file is silent.
	CheckDeadlock bool
}

// Checked returns all that the cfg checks: its invariants, then its properties.
func (c Config) Checked() []string {
	return slices.Concat(c.Invariants, c.Properties)
}

// Constant is one constant of a cfg.
type Constant struct {
	Name string
	// Value is an int, a bool, a string, or a []string: a set of strings, sorted.
	Value any
}

// Constants are the constants of a cfg. The accessors return an error that names
// the constant and what was found if it is missing or has another type.
type Constants []Constant

// Int returns the value of a constant that is a natural number.
func (c Constants) Int(name string) (int, error) {
	return constant[int](c, name, "a number")
}

// Bool returns the value of a constant that is TRUE or FALSE.
func (c Constants) Bool(name string) (bool, error) {
	return constant[bool](c, name, "TRUE or FALSE")
}

// Text returns the value of a constant that is a string.
func (c Constants) Text(name string) (string, error) {
	return constant[string](c, name, "a string")
}

// Set returns the elements, sorted, of a constant that is a set of strings.
func (c Constants) Set(name string) ([]string, error) {
	set, err := constant[[]string](c, name, "a set of strings")
	return slices.Clone(set), err
}

// index returns the position of a constant, or -1.
func (c Constants) index(name string) int {
	return slices.IndexFunc(c, func(constant Constant) bool { return constant.Name == name })
}

func constant[T any](constants Constants, name, expected string) (T, error) {
	i := constants.index(name)
	if i < 0 {
		return *new(T), fmt.Errorf("constant %s is missing, expected %s", name, expected)
	}
	value, ok := constants[i].Value.(T)
	if !ok {
		return value, fmt.Errorf("constant %s is %s, expected %s",
			name, show(constants[i].Value), expected)
	}
	return value, nil
}

// With returns the constants with the value of name replaced. The receiver stays.
// A name that is not among them is an error.
func (c Constants) With(name string, value any) (Constants, error) {
	if i := c.index(name); i >= 0 {
		return slices.Replace(slices.Clone(c), i, i+1, Constant{name, value}), nil
	}
	return nil, fmt.Errorf("constant %s is missing, expected it among the constants", name)
}

// MarshalJSON writes one object, in the order of the constants; a set is an array.
func (c Constants) MarshalJSON() ([]byte, error) {
	var members []string
	for _, constant := range c {
		value, err := json.Marshal(constant.Value)
		if err != nil {
			return nil, fmt.Errorf("constant %s: %w", constant.Name, err)
		}
		members = append(members, fmt.Sprintf("%q:%s", constant.Name, value))
	}
	return []byte("{" + strings.Join(members, ",") + "}"), nil
}

// show is a value in the syntax of a cfg file.
func show(value any) string {
	switch value := value.(type) {
	case bool:
		return map[bool]string{true: "TRUE", false: "FALSE"}[value]
	case string:
		return strconv.Quote(value)
	case []string:
		return "{" + lists.Join(value, ", ", strconv.Quote) + "}"
	default:
		return fmt.Sprint(value)
	}
}

// String is the CONSTANTS section in the syntax of a cfg file; empty if there are
// none.
func (c Constants) String() string {
	if len(c) == 0 {
		return ""
	}
	var text bytes.Buffer
	text.WriteString("CONSTANTS\n")
	for _, constant := range c {
		fmt.Fprintf(&text, "  %s = %s\n", constant.Name, show(constant.Value))
	}
	return text.String()
}

// String is the cfg in the syntax of its file, without comments: what a run with
// changed constants hands to TLC.
func (c Config) String() string {
	var text bytes.Buffer
	fmt.Fprintf(&text, "SPECIFICATION %s\n", c.Specification)
	text.WriteString(c.Constants.String())
	section := func(keyword string, names []string) {
		if len(names) > 0 {
			fmt.Fprintln(&text, keyword, strings.Join(names, " "))
		}
	}
	section("INVARIANTS", c.Invariants)
	section("PROPERTIES", c.Properties)
	fmt.Fprintf(&text, "CHECK_DEADLOCK %s\n", show(c.CheckDeadlock))
	return text.String()
}
