package spec

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/spec/cfgfile"
)

var (
	cfgName     = regexp.MustCompile(`^\w*[A-Za-z_]\w*$`)
	natural     = regexp.MustCompile(`^\d+$`)
	plainString = regexp.MustCompile(`^"[^"\\]*"$`)
)

// ParseConfig reads a cfg file for a Go model. The name of the file goes into errors.
//
// It takes the part of TLC's grammar that this project uses and refuses the rest by
// name: SPECIFICATION, CONSTANTS with numbers, TRUE, FALSE, strings and sets of
// strings, INVARIANTS, PROPERTIES, CHECK_DEADLOCK, and comments. Constraints, views
// and symmetry are refused because they cut or fold the state graph: bounds are
// guards in actions, so that graphs and liveness stay exact.
//
// Errors are one line: file, line, what stands there and what was expected.
func ParseConfig(name, text string) (Config, error) {
	r := &configReader{name: name, file: cfgfile.Parse(text), config: Config{CheckDeadlock: true}}
	if open := r.file.OpenComment; open != nil {
		return Config{}, r.errorf(*open, "unterminated comment, expected *)")
	}
	if len(r.file.Stray) > 0 {
		return Config{}, r.noKeyword(r.file.Stray[0])
	}
	for _, s := range r.file.Sections {
		if err := r.section(s); err != nil {
			return Config{}, err
		}
	}
	if r.config.Specification == "" {
		return Config{}, r.errorf(cfgfile.Word{At: len(text)}, "no SPECIFICATION, expected one")
	}
	return r.config, nil
}

type configReader struct {
	name   string
	file   cfgfile.File
	config Config
}

func (r *configReader) errorf(w cfgfile.Word, format string, args ...any) error {
	return fmt.Errorf("%s:%d: %s", r.name, r.file.Line(w), fmt.Sprintf(format, args...))
}

func (r *configReader) noKeyword(w cfgfile.Word) error {
	return r.errorf(w, "found %q, expected a keyword such as INVARIANTS", w.Text)
}

func (r *configReader) section(s cfgfile.Section) error {
	if len(s.Words) == 0 {
		return r.errorf(s.Opening, "found nothing after %s, expected a name or a value", s.Opening.Text)
	}
	first := s.Words[0]
	switch s.Keyword {
	case "CONSTANT":
		return r.constants(s)
	case "INVARIANT":
		return r.names(s, &r.config.Invariants)
	case "PROPERTY":
		return r.names(s, &r.config.Properties)
	case "SPECIFICATION":
		if r.config.Specification != "" {
			return r.errorf(s.Opening, "second SPECIFICATION, expected one")
		}
		if !cfgName.MatchString(first.Text) {
			return r.errorf(first, "found %q after SPECIFICATION, expected a name", first.Text)
		}
		r.config.Specification = first.Text
	case "CHECK_DEADLOCK":
		if first.Text != "TRUE" && first.Text != "FALSE" {
			return r.errorf(first, "found %q, expected TRUE or FALSE", first.Text)
		}
		r.config.CheckDeadlock = first.Text == "TRUE"
	default:
		return r.errorf(s.Opening, "%s is not supported, expected SPECIFICATION, CONSTANTS, "+
			"INVARIANTS, PROPERTIES or CHECK_DEADLOCK", s.Opening.Text)
	}
	if len(s.Words) > 1 {
		return r.noKeyword(s.Words[1])
	}
	return nil
}

// names adds the names of a section to a list. A cfg checks each name once.
func (r *configReader) names(s cfgfile.Section, list *[]string) error {
	for _, w := range s.Words {
		if !cfgName.MatchString(w.Text) {
			return r.errorf(w, "found %q after %s, expected a name", w.Text, s.Opening.Text)
		}
		if slices.Contains(r.config.Checked(), w.Text) {
			return r.errorf(w, "%s is listed twice, expected it once", w.Text)
		}
		*list = append(*list, w.Text)
	}
	return nil
}

func (r *configReader) constants(s cfgfile.Section) error {
	assignments, rest := s.Assignments()
	for _, a := range assignments {
		name := a.Target[0]
		switch {
		case !cfgName.MatchString(name.Text):
			return r.errorf(name, "found %q, expected a constant's name", name.Text)
		case len(a.Target) > 1:
			return r.errorf(a.Target[1], "found %q after constant %s, expected =", a.Target[1].Text,
				name.Text)
		case a.Sign.Text != "=":
			return r.errorf(a.Sign, "found <-, expected = and a value")
		case r.config.Constants.index(name.Text) >= 0:
			return r.errorf(name, "constant %s is given twice, expected it once", name.Text)
		}
		value, err := r.value(name.Text, a.Value)
		if err != nil {
			return err
		}
		r.config.Constants = append(r.config.Constants, Constant{Name: name.Text, Value: value})
	}
	if len(rest) > 0 {
		return r.errorf(rest[0], "found %q without a value, expected NAME = VALUE", rest[0].Text)
	}
	return nil
}

func (r *configReader) value(constant string, words []cfgfile.Word) (any, error) {
	w := words[0]
	switch {
	case plainString.MatchString(w.Text):
		return w.Text[1 : len(w.Text)-1], nil
	case natural.MatchString(w.Text):
		number, err := strconv.Atoi(w.Text)
		if err != nil {
			return nil, r.errorf(w, "constant %s is %s, expected a number of at most 18 digits",
				constant, w.Text)
		}
		return number, nil
	case w.Text == "TRUE" || w.Text == "FALSE":
		return w.Text == "TRUE", nil
	case w.Text == "{":
		return r.set(constant, words)
	}
	return nil, r.errorf(w, "constant %s is %q, expected a number, TRUE, FALSE, a string "+
		"or a set of strings", constant, w.Text)
}

// set reads a set of strings, from its opening brace on.
func (r *configReader) set(constant string, words []cfgfile.Word) ([]string, error) {
	elements := []string{}
	for i, w := range words[1:] {
		atElement := i%2 == 0
		switch {
		case w.Text == "}" && (i == 0 || !atElement):
			slices.Sort(elements)
			return elements, nil
		case !atElement && w.Text != ",":
			return nil, r.errorf(w, "found %q in the set %s, expected , or }", w.Text, constant)
		case !atElement:
		case !plainString.MatchString(w.Text):
			return nil, r.errorf(w, "found %q in the set %s, expected a string", w.Text, constant)
		case slices.Contains(elements, w.Text[1:len(w.Text)-1]):
			return nil, r.errorf(w, "%s is in the set %s twice, expected it once", w.Text, constant)
		default:
			elements = append(elements, w.Text[1:len(w.Text)-1])
		}
	}
	return nil, r.errorf(words[0], "the set %s has no end, expected }", constant)
}
