package tlccfg

import (
	"regexp"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/spec/cfgfile"
)

// Config is a configuration file.
type Config struct{ cfgfile.File }

// The keywords that name what TLC checks.
const (
	Invariant     = "INVARIANT"
	Property      = "PROPERTY"
	Postcondition = "POSTCONDITION"
	// Possible names predicates that some state or step must satisfy. Only a whole search refutes
	// one.
	Possible = "_POSSIBLE"
)

// Alias is the keyword that names how TLC shows the states of a counterexample.
const Alias = "ALIAS"

// Parse splits a file into its sections.
func Parse(text string) Config { return Config{cfgfile.Parse(text)} }

// String returns the text of the file.
func (c Config) String() string { return c.Text }

// Names returns the words of all sections with one of these keywords, in the order of the file.
func (c Config) Names(keywords ...string) (names []string) {
	for _, s := range c.Sections {
		if slices.Contains(keywords, s.Keyword) {
			for _, w := range s.Words {
				names = append(names, w.Text)
			}
		}
	}
	return names
}

// Checked returns the invariants, properties, postconditions and possible predicates.
func (c Config) Checked() []string { return c.Names(Invariant, Property, Postcondition, Possible) }

// Definitions returns the names that the module must define.
func (c Config) Definitions() []string {
	return slices.Concat(c.Checked(), c.Replacements(), c.Names("SPECIFICATION", "INIT", "NEXT",
		"CONSTRAINT", "ACTION_CONSTRAINT", "SYMMETRY", "VIEW", Alias))
}

// ChecksDeadlock reports whether a state without a successor is a violation.
func (c Config) ChecksDeadlock() bool {
	return !slices.Contains(c.Names("CHECK_DEADLOCK"), "FALSE")
}

// Only returns the configuration with no other [Config.Checked] names than these, and without the
// deadlock check.
func (c Config) Only(names ...string) Config {
	keywords := []string{Invariant, Property, Postcondition, Possible, "CHECK_DEADLOCK"}
	return Parse(c.without(keywords, names) + "\nCHECK_DEADLOCK FALSE\n")
}

// Except returns the configuration without the named invariants and properties.
func (c Config) Except(names ...string) Config {
	kept := slices.DeleteFunc(c.Checked(), func(n string) bool { return slices.Contains(names, n) })
	return Parse(c.without([]string{Invariant, Property}, kept))
}

// Without returns the configuration without the sections of a keyword.
func (c Config) Without(keyword string) Config { return Parse(c.without([]string{keyword}, nil)) }

// without blanks all words of some sections but the kept ones, so that lines keep their numbers.
func (c Config) without(keywords, kept []string) string {
	text := []byte(c.Text)
	blank := func(w cfgfile.Word) { copy(text[w.At:], strings.Repeat(" ", len(w.Text))) }
	for _, s := range c.Sections {
		if !slices.Contains(keywords, s.Keyword) {
			continue
		}
		empty := true
		for _, w := range s.Words {
			if slices.Contains(kept, w.Text) {
				empty = false
			} else {
				blank(w)
			}
		}
		if empty {
			blank(s.Opening)
		}
	}
	return string(text)
}

var goalComment = regexp.MustCompile(`^\\\*[ \t]*REACH[ \t]+(\w+)\s*$`)

// Goals returns the names in the comments "\* REACH Name" that stand alone on their lines.
func (c Config) Goals() (names []string) {
	for _, comment := range c.Comments {
		if name := c.goalOf(comment); name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// goalOf returns the goal that a comment names, or "".
func (c Config) goalOf(comment cfgfile.Word) string {
	before := c.Text[strings.LastIndex(c.Text[:comment.At], "\n")+1 : comment.At]
	match := goalComment.FindStringSubmatch(comment.Text)
	if match == nil || strings.TrimSpace(before) != "" {
		return ""
	}
	return match[1]
}
