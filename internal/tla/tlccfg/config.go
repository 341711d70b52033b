package tlccfg

import (
	"regexp"
	"slices"
	"strings"
)

// Config is a configuration file.
type Config struct {
	Sections []Section
	text     string
}

// Section is a keyword with the words up to the next keyword.
type Section struct {
	// Keyword is in the singular: INVARIANTS is read as INVARIANT.
	Keyword string
	// Line is the line of the keyword, from 1.
	Line int

	keyword word
	words   []word
}

// word is a name, a number, a string or a sign, with its offset in the file.
type word struct {
	text string
	at   int
}

func (w word) end() int { return w.at + len(w.text) }

// The keywords that name what TLC checks.
const (
	Invariant     = "INVARIANT"
	Property      = "PROPERTY"
	Postcondition = "POSTCONDITION"
)

// Alias is the keyword that names how TLC shows the states of a counterexample.
const Alias = "ALIAS"

// keywords maps each spelling of a keyword to its singular.
var keywords = map[string]string{
	"ACTION_CONSTRAINT": "ACTION_CONSTRAINT", "ACTION_CONSTRAINTS": "ACTION_CONSTRAINT",
	"ALIAS": Alias, "CHECK_DEADLOCK": "CHECK_DEADLOCK", "CONSTANT": "CONSTANT",
	"CONSTANTS": "CONSTANT", "CONSTRAINT": "CONSTRAINT", "CONSTRAINTS": "CONSTRAINT",
	"INIT": "INIT", "INVARIANT": Invariant, "INVARIANTS": Invariant, "NEXT": "NEXT",
	"POSTCONDITION": Postcondition, "POSTCONDITIONS": Postcondition, "PROPERTIES": Property,
	"PROPERTY": Property, "SPECIFICATION": "SPECIFICATION", "SYMMETRY": "SYMMETRY",
	"TYPE": "TYPE", "TYPE_CONSTRAINT": "TYPE_CONSTRAINT", "VIEW": "VIEW",
	"_PERIODIC": "_PERIODIC", "_POSSIBLE": "_POSSIBLE", "_RL_REWARD": "_RL_REWARD",
}

var token = regexp.MustCompile(`\\\*[^\n]*|\(\*|"(?:[^"\\\n]|\\.)*"|<-|-?[A-Za-z0-9_!]+|\S`)

// Parse splits a file into its sections.
func Parse(text string) Config {
	c := Config{text: text}
	for at := 0; ; {
		found := token.FindStringIndex(text[at:])
		if found == nil {
			return c
		}
		w := word{text: text[at+found[0] : at+found[1]], at: at + found[0]}
		at = w.end()
		switch {
		case strings.HasPrefix(w.text, `\*`):
		case w.text == "(*":
			at = commentEnd(text, at)
		case keywords[w.text] != "":
			line := 1 + strings.Count(text[:w.at], "\n")
			c.Sections = append(c.Sections, Section{Keyword: keywords[w.text], Line: line, keyword: w})
		case len(c.Sections) > 0:
			last := &c.Sections[len(c.Sections)-1]
			last.words = append(last.words, w)
		}
	}
}

// commentEnd returns the offset after the comment whose text begins at an offset. Comments nest.
func commentEnd(text string, at int) int {
	for depth := 1; depth > 0 && at < len(text); {
		switch {
		case strings.HasPrefix(text[at:], "(*"):
			depth, at = depth+1, at+2
		case strings.HasPrefix(text[at:], "*)"):
			depth, at = depth-1, at+2
		default:
			at++
		}
	}
	return at
}

// String returns the text of the file.
func (c Config) String() string { return c.text }

// Names returns the words of all sections with one of these keywords, in the order of the file.
func (c Config) Names(keywords ...string) (names []string) {
	for _, s := range c.Sections {
		if slices.Contains(keywords, s.Keyword) {
			for _, w := range s.words {
				names = append(names, w.text)
			}
		}
	}
	return names
}

// Checked returns the invariants, properties and postconditions.
func (c Config) Checked() []string { return c.Names(Invariant, Property, Postcondition) }

// ChecksDeadlock reports whether a state without a successor is a violation.
func (c Config) ChecksDeadlock() bool {
	return !slices.Contains(c.Names("CHECK_DEADLOCK"), "FALSE")
}

// Only returns the configuration with no other invariants, properties and postconditions than
// the named ones, and without the deadlock check.
func (c Config) Only(names ...string) Config {
	return Parse(c.without([]string{Invariant, Property, Postcondition, "CHECK_DEADLOCK"}, names) +
		"\nCHECK_DEADLOCK FALSE\n")
}

// Without returns the configuration without the sections of a keyword.
func (c Config) Without(keyword string) Config { return Parse(c.without([]string{keyword}, nil)) }

// without blanks all words of some sections but the kept ones, so that lines keep their numbers.
func (c Config) without(keywords, kept []string) string {
	text := []byte(c.text)
	blank := func(w word) { copy(text[w.at:], strings.Repeat(" ", len(w.text))) }
	for _, s := range c.Sections {
		if !slices.Contains(keywords, s.Keyword) {
			continue
		}
		empty := true
		for _, w := range s.words {
			if slices.Contains(kept, w.text) {
				empty = false
			} else {
				blank(w)
			}
		}
		if empty {
			blank(s.keyword)
		}
	}
	return string(text)
}
