package tlccfg

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/spec/cfgfile"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
)

// Constant is one assignment of a configuration.
type Constant struct {
	Name string
	// Value is as the file spells it. A replacement by a definition begins with "<-".
	Value string

	sign  cfgfile.Word // The = or <-.
	value []cfgfile.Word
}

// Constants returns the assignments in the order of the file.
func (c Config) Constants() (all []Constant) {
	for _, s := range c.Sections {
		if s.Keyword != "CONSTANT" {
			continue
		}
		assignments, _ := s.Assignments() // TLC reports the rest as a mistake.
		for _, a := range assignments {
			from := a.Value[0].At
			if a.Sign.Text == "<-" {
				from = a.Sign.At
			}
			all = append(all, Constant{
				Name:  c.Text[a.Target[0].At:a.Target[len(a.Target)-1].End()],
				Value: c.Text[from:a.Value[len(a.Value)-1].End()], sign: a.Sign, value: a.Value,
			})
		}
	}
	return all
}

// Replacements returns the definitions that stand to the right of a <-.
func (c Config) Replacements() (names []string) {
	for _, k := range c.Constants() {
		if k.sign.Text == "<-" {
			names = append(names, k.value[len(k.value)-1].Text)
		}
	}
	return names
}

// ModelValues returns the model values that the assignments use.
func (c Config) ModelValues() (names []string) {
	for _, k := range c.Constants() {
		if k.sign.Text == "=" {
			names = append(names, lists.Filter(k.Members(), isModelValue)...)
		}
	}
	return lists.Unique(names)
}

func isModelValue(atom string) bool {
	return atom[0] != '"' && !number.MatchString(atom) && atom != "TRUE" && atom != "FALSE"
}

// WithModelValues returns the configuration in which each of some constants is the model value of
// its name.
func (c Config) WithModelValues(names []string) Config {
	for _, name := range names {
		if !slices.ContainsFunc(c.Constants(), func(k Constant) bool { return k.Name == name }) {
			c = Parse(c.Text + "\nCONSTANT " + name + " = " + name + "\n")
		}
	}
	return c
}

// Set returns the configuration with another value for a constant. A shell removes quotes and
// braces, so they may be left out where the old value shows that they belong.
func (c Config) Set(name, value string) (Config, error) {
	constants := c.Constants()
	name, err := suggest.Pick("constant", name,
		lists.Map(constants, func(k Constant) string { return k.Name }))
	if err != nil {
		return c, err
	}
	i := slices.IndexFunc(constants, func(k Constant) bool { return k.Name == name })
	spelled, err := constants[i].spell(value)
	if err != nil {
		return c, err
	}
	return c.Replace(name, spelled), nil
}

// Replace returns the configuration with a constant's value as it is spelled here.
func (c Config) Replace(name, spelled string) Config { return c.assign(name, "= "+spelled) }

// assign replaces the sign and the value of a constant.
func (c Config) assign(name, signAndValue string) Config {
	for _, k := range slices.Backward(c.Constants()) { // Backwards, so that the offsets stay valid.
		if k.Name != name {
			continue
		}
		from, to := k.sign.At, k.value[len(k.value)-1].End()
		lines := strings.Repeat("\n", strings.Count(c.Text[from:to], "\n"))
		c.Text = c.Text[:from] + signAndValue + lines + c.Text[to:]
	}
	return Parse(c.Text)
}

// Members returns the members of a set of atoms, as the file spells them.
func (k Constant) Members() []string { return atom.FindAllString(k.withoutComments(), -1) }

func (k Constant) withoutComments() string {
	return lists.Join(k.value, "", func(w cfgfile.Word) string { return w.Text })
}

var (
	number = regexp.MustCompile(`^-?\d+$`)
	atom   = regexp.MustCompile(`"(?:[^"\\\n]|\\.)*"|-?\w+`)
	// signs is what a value may have between its atoms.
	signs = regexp.MustCompile(`^[{}, ]*$`)
)

func isBoolean(text string) bool {
	return strings.EqualFold(text, "true") || strings.EqualFold(text, "false")
}

// spell returns a typed value in the syntax of a configuration.
func (k Constant) spell(typed string) (string, error) {
	switch old := k.Value; {
	case strings.HasPrefix(old, `"`):
		typed = `"` + strings.Trim(typed, `"`) + `"`
	case isBoolean(old) && !isBoolean(typed):
		return "", fmt.Errorf("found %q, expected TRUE or FALSE", typed)
	case isBoolean(old):
		typed = strings.ToUpper(typed)
	case number.MatchString(old) && !number.MatchString(typed):
		return "", fmt.Errorf("found %q, expected a whole number", typed)
	case strings.HasPrefix(old, "{") && !strings.HasPrefix(typed, "{"):
		typed = "{" + typed + "}"
	}
	if k.holdsStrings() {
		typed = atom.ReplaceAllStringFunc(typed, func(member string) string {
			if member[0] == '"' || len(k.value) == 2 && number.MatchString(member) {
				return member
			}
			return `"` + member + `"`
		})
	}
	parsed := Parse("CONSTANT " + typed).Sections
	if words := parsed[0].Words; len(parsed) > 1 || len(words) == 0 ||
		cfgfile.ValueLength(words) != len(words) ||
		strings.Count(typed, "{") != strings.Count(typed, "}") ||
		!signs.MatchString(atom.ReplaceAllString(typed, "")) {
		return "", fmt.Errorf("found %q, expected a number, a string, a model value or a set of them",
			typed)
	}
	return typed, nil
}

// holdsStrings reports whether the value is a set of strings. An empty set counts as one.
func (k Constant) holdsStrings() bool {
	return k.value[0].Text == "{" && !slices.ContainsFunc(k.value, func(w cfgfile.Word) bool {
		return w.Text[0] != '"' && !signs.MatchString(w.Text)
	})
}
