package tlccfg

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
)

// Constant is one assignment of a configuration.
type Constant struct {
	Name string
	// Value is as the file spells it. A replacement by a definition begins with "<-".
	Value string

	sign  word // The = or <-.
	value []word
}

// Constants returns the assignments in the order of the file.
func (c Config) Constants() (all []Constant) {
	for _, s := range c.Sections {
		if s.Keyword != "CONSTANT" {
			continue
		}
		for rest := s.words; len(rest) > 0; {
			sign := slices.IndexFunc(rest, func(w word) bool { return w.text == "=" || w.text == "<-" })
			if sign < 1 || sign == len(rest)-1 {
				break // TLC reports the mistake.
			}
			value := rest[sign+1:]
			value = value[:valueLength(value)]
			from := value[0].at
			if rest[sign].text == "<-" {
				from = rest[sign].at
			}
			all = append(all, Constant{
				Name:  strings.TrimSpace(c.text[rest[0].at:rest[sign-1].end()]),
				Value: c.text[from:value[len(value)-1].end()], sign: rest[sign], value: value,
			})
			rest = rest[sign+1+len(value):]
		}
	}
	return all
}

// Replacements returns the definitions that stand to the right of a <-.
func (c Config) Replacements() (names []string) {
	for _, k := range c.Constants() {
		if k.sign.text == "<-" {
			names = append(names, k.value[len(k.value)-1].text)
		}
	}
	return names
}

// valueLength counts the words of the first value: an atom or a set, perhaps after [MODULE].
func valueLength(words []word) int {
	depth := 0
	for i, w := range words {
		switch w.text {
		case "{", "[":
			depth++
		case "}", "]":
			depth--
		}
		if depth <= 0 && w.text != "]" {
			return i + 1
		}
	}
	return len(words)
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
		from, to := k.sign.at, k.value[len(k.value)-1].end()
		lines := strings.Repeat("\n", strings.Count(c.text[from:to], "\n"))
		c.text = c.text[:from] + signAndValue + lines + c.text[to:]
	}
	return Parse(c.text)
}

// Members returns the members of a set of atoms, as the file spells them.
func (k Constant) Members() []string { return atom.FindAllString(k.withoutComments(), -1) }

func (k Constant) withoutComments() string {
	return lists.Join(k.value, "", func(w word) string { return w.text })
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
	if words := parsed[0].words; len(parsed) > 1 || len(words) == 0 ||
		valueLength(words) != len(words) || strings.Count(typed, "{") != strings.Count(typed, "}") ||
		!signs.MatchString(atom.ReplaceAllString(typed, "")) {
		return "", fmt.Errorf("found %q, expected a number, a string, a model value or a set of them",
			typed)
	}
	return typed, nil
}

// holdsStrings reports whether the value is a set of strings. An empty set counts as one.
func (k Constant) holdsStrings() bool {
	return k.value[0].text == "{" && !slices.ContainsFunc(k.value, func(w word) bool {
		return w.text[0] != '"' && !signs.MatchString(w.text)
	})
}
