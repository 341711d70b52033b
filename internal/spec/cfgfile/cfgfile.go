package cfgfile

import (
	"regexp"
	"slices"
	"strings"
)

// File is a configuration file.
type File struct {
	Text     string
	Sections []Section
	// Stray are the words before the first keyword.
	Stray []Word
	// Comments are the outermost comments, with their delimiters.
	Comments []Word
	// OpenComment begins a comment that has no end. It is nil if there is none.
	OpenComment *Word
}

// Section is a keyword with the words up to the next keyword.
type Section struct {
	// Keyword is in the singular: INVARIANTS is read as INVARIANT.
	Keyword string
	// Line is the line of the keyword, from 1.
	Line int
	// Opening is the keyword as the file spells it.
	Opening Word
	Words   []Word
}

// Word is a name, a number, a string or a sign, with its offset in the file.
type Word struct {
	Text string
	At   int
}

// End returns the offset behind the word.
func (w Word) End() int { return w.At + len(w.Text) }

// Line returns the line of a word, from 1.
func (f File) Line(w Word) int { return 1 + strings.Count(f.Text[:w.At], "\n") }

// keywords maps each spelling of a keyword to its singular.
var keywords = map[string]string{
	"ACTION_CONSTRAINT": "ACTION_CONSTRAINT", "ACTION_CONSTRAINTS": "ACTION_CONSTRAINT",
	"ALIAS": "ALIAS", "CHECK_DEADLOCK": "CHECK_DEADLOCK", "CONSTANT": "CONSTANT",
	"CONSTANTS": "CONSTANT", "CONSTRAINT": "CONSTRAINT", "CONSTRAINTS": "CONSTRAINT",
	"INIT": "INIT", "INVARIANT": "INVARIANT", "INVARIANTS": "INVARIANT", "NEXT": "NEXT",
	"POSTCONDITION": "POSTCONDITION", "POSTCONDITIONS": "POSTCONDITION",
	"PROPERTIES": "PROPERTY", "PROPERTY": "PROPERTY", "SPECIFICATION": "SPECIFICATION",
	"SYMMETRY": "SYMMETRY", "TYPE": "TYPE", "TYPE_CONSTRAINT": "TYPE_CONSTRAINT",
	"VIEW": "VIEW", "_PERIODIC": "_PERIODIC", "_POSSIBLE": "_POSSIBLE",
	"_RL_REWARD": "_RL_REWARD",
}

var token = regexp.MustCompile(`\\\*[^\n]*|\(\*|"(?:[^"\\\n]|\\.)*"|<-|-?[A-Za-z0-9_!]+|\S`)

// Parse splits a file into its sections.
func Parse(text string) File {
	f := File{Text: text}
	for at := 0; ; {
		found := token.FindStringIndex(text[at:])
		if found == nil {
			return f
		}
		w := Word{Text: text[at+found[0] : at+found[1]], At: at + found[0]}
		at = w.End()
		switch {
		case strings.HasPrefix(w.Text, `\*`):
			f.Comments = append(f.Comments, w)
		case w.Text == "(*":
			var closed bool
			if at, closed = commentEnd(text, at); !closed {
				f.OpenComment = &w
			}
			f.Comments = append(f.Comments, Word{Text: text[w.At:at], At: w.At})
		case keywords[w.Text] != "":
			f.Sections = append(f.Sections, Section{Keyword: keywords[w.Text], Line: f.Line(w), Opening: w})
		case len(f.Sections) > 0:
			last := &f.Sections[len(f.Sections)-1]
			last.Words = append(last.Words, w)
		default:
			f.Stray = append(f.Stray, w)
		}
	}
}

// commentEnd returns the offset after the comment whose text begins at an offset. Comments nest.
func commentEnd(text string, at int) (end int, closed bool) {
	depth := 1
	for depth > 0 && at < len(text) {
		switch {
		case strings.HasPrefix(text[at:], "(*"):
			depth, at = depth+1, at+2
		case strings.HasPrefix(text[at:], "*)"):
			depth, at = depth-1, at+2
		default:
			at++
		}
	}
	return at, depth == 0
}

// Assignment gives a constant a value with =, or replaces it by a definition with <-.
type Assignment struct {
	// Target is the name, perhaps with arguments.
	Target []Word
	Sign   Word
	Value  []Word
}

// Assignments reads the section as one of constants. The rest begins where no assignment follows.
func (s Section) Assignments() (all []Assignment, rest []Word) {
	for rest = s.Words; len(rest) > 0; {
		sign := slices.IndexFunc(rest, func(w Word) bool { return w.Text == "=" || w.Text == "<-" })
		if sign < 1 || sign == len(rest)-1 {
			break
		}
		value := rest[sign+1:]
		value = value[:ValueLength(value)]
		all = append(all, Assignment{Target: rest[:sign], Sign: rest[sign], Value: value})
		rest = rest[sign+1+len(value):]
	}
	return all, rest
}

// ValueLength counts the words of the first value: an atom or a set, perhaps after [MODULE].
func ValueLength(words []Word) int {
	depth := 0
	for i, w := range words {
		switch w.Text {
		case "{", "[":
			depth++
		case "}", "]":
			depth--
		}
		if depth <= 0 && w.Text != "]" {
			return i + 1
		}
	}
	return len(words)
}
