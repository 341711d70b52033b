package explore

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strconv"
	"strings"
)

// WriteTLA writes a path as a TLA+ module that defines one operator per state, a record of the
// model's variables, and the sequence Behaviour of them all. Comments name the action of each step
// and say which variables it changed.
//
// It returns an error if the model has no Canonical function, if a canonical text breaks the
// grammar in the package comment, or if writing to w fails.
func WriteTLA[S any, A Action](
	w io.Writer, module string, m Model[S, A], path []Step[S, A],
) error {
	if m.Canonical == nil {
		return fmt.Errorf("write model %q as TLA+: Canonical is nil, expected a function that "+
			"writes a state's text", m.Name)
	}
	var b bytes.Buffer
	fmt.Fprintf(&b, "---- MODULE %s ----\n\\* A behaviour of %s in %d states.\n", module,
		oneLine(m.Name), len(path))
	b.WriteString("EXTENDS Integers, Sequences, TLC\n")
	var before []binding
	for i, step := range path {
		now, err := stateInTLA(m.Canonical(nil, step.State))
		if err != nil {
			return fmt.Errorf("write model %q as TLA+: state %d: %w", m.Name, i+1, err)
		}
		label := "initial state"
		if i > 0 {
			label = oneLine(step.Action.String()) + changedIn(before, now)
		}
		fmt.Fprintf(&b, "\n\\* %d: %s\nState%d ==\n", i+1, label, i+1)
		for j, v := range now {
			fmt.Fprintf(&b, "  %s %s |-> %s", []string{",", "["}[1-min(j, 1)], v.name, v.value)
			b.WriteString([]string{"\n", " ]\n"}[(j+1)/len(now)])
		}
		before = now
	}
	b.WriteString("\nBehaviour == <<")
	for i := range path {
		fmt.Fprintf(&b, "%sState%d", []string{", ", " "}[1-min(i, 1)], i+1)
	}
	b.WriteString(" >>\n====\n")
	_, err := w.Write(b.Bytes())
	return err
}

// ModuleOfFile returns the name that a TLA+ module must have in a file: the parser SANY refuses a
// module that is not named after its file. For "-" (standard output) and for a path under /dev/, it
// returns Counterexample.
func ModuleOfFile(file string) (string, error) {
	if file == "-" || strings.HasPrefix(file, "/dev/") {
		return "Counterexample", nil
	}
	stem := strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
	if _, ok := fieldName(`"` + stem + `"`); !ok {
		return "", fmt.Errorf("TLA+ names a module after its file, but %q is not an identifier; "+
			"use only letters, digits and _, as in Counterexample.tla", stem)
	}
	return stem, nil
}

// binding is a variable and its value in TLA+.
type binding struct{ name, value string }

// changedIn returns the end of a step's comment, which lists the variables that differ between the
// two states.
func changedIn(before, now []binding) string {
	var names []string
	for i, v := range now {
		if i >= len(before) || before[i] != v {
			names = append(names, v.name)
		}
	}
	if len(names) == 0 {
		return ", changes nothing"
	}
	return ", changes " + strings.Join(names, ", ")
}

// oneLine collapses all white space, so that a newline in text cannot end a TLA+ comment.
func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

func stateInTLA(text []byte) ([]binding, error) {
	r := &textReader{text: text}
	var state []binding
	err := readPairs(r, r.value, func(key string) error {
		name, ok := fieldName(key)
		if !ok {
			return r.fault("a variable in quotes")
		}
		value, err := r.value()
		state = append(state, binding{name, value})
		return err
	})
	if err == nil && r.at < len(text) {
		err = r.fault("the end of the text")
	}
	if err == nil && len(state) == 0 {
		err = errors.New("no variable, expected at least one")
	}
	return state, err
}

// textReader parses the output of Model.Canonical, and converts its values to TLA+ syntax.
type textReader struct {
	text []byte
	at   int
}

func (r *textReader) fault(expected string) error {
	return fmt.Errorf("canonical text, byte %d: expected %s", r.at, expected)
}

func (r *textReader) peek() byte {
	if r.at < len(r.text) {
		return r.text[r.at]
	}
	return 0
}

func (r *textReader) value() (string, error) {
	switch c := r.peek(); {
	case c == '[':
		return r.function()
	case c == '{':
		members, err := readSet(r, r.value)
		return "{" + strings.Join(members, ", ") + "}", err
	case c == '"':
		return r.quoted()
	case c == 'T', c == 'F':
		r.at++
		return map[byte]string{'T': "TRUE", 'F': "FALSE"}[c], nil
	// A number, or a model value, which begins with an apostrophe. It ends at the next delimiter.
	case c == '\'' || c == '-' || c >= '0' && c <= '9':
		start := r.at
		for r.at++; r.at < len(r.text) && !bytes.ContainsRune([]byte(",:]}"), rune(r.peek())); {
			r.at++
		}
		return strings.TrimPrefix(string(r.text[start:r.at]), "'"), nil
	}
	return "", r.fault("a value")
}

func (r *textReader) quoted() (string, error) {
	prefix, err := strconv.QuotedPrefix(string(r.text[r.at:]))
	if err != nil {
		return "", r.fault("a text in quotes")
	}
	r.at += len(prefix)
	return prefix, nil
}

// list reads the elements between the bracket at r.at and the closing one, with commas between
// them. The argument what names the kind of list in an error.
func (r *textReader) list(closing byte, what string, element func() error) error {
	r.at++
	for first := true; r.peek() != closing; first = false {
		if !first {
			if r.peek() != ',' {
				return r.fault("a comma or the end of the " + what)
			}
			r.at++
		}
		if err := element(); err != nil {
			return err
		}
	}
	r.at++
	return nil
}

func readSet[V any](r *textReader, read func() (V, error)) ([]V, error) {
	members := []V{}
	err := r.list('}', "set", func() error {
		member, err := read()
		members = append(members, member)
		return err
	})
	return members, err
}

// readPairs reads a function, each key with read. visit gets the key and reads the value.
func readPairs[K any](r *textReader, read func() (K, error), visit func(key K) error) error {
	if r.peek() != '[' {
		return r.fault("[")
	}
	return r.list(']', "function", func() error {
		key, err := read()
		if err != nil {
			return err
		}
		if r.peek() != ':' {
			return r.fault("a colon")
		}
		r.at++
		return visit(key)
	})
}

// function reads a function, and returns it in TLA+. It uses a sequence if the keys are 1..n, a
// record if they are identifiers, and the operators :> and @@ otherwise.
func (r *textReader) function() (string, error) {
	values := map[string]string{}
	var keys []string
	err := readPairs(r, r.value, func(key string) error {
		value, err := r.value()
		values[key] = value
		keys = append(keys, key)
		return err
	})
	if err != nil {
		return "", err
	}
	// Build all three forms. The first that has taken every pair is the result.
	var sequence, record, function []string
	for i, key := range keys {
		if value, ok := values[strconv.Itoa(i+1)]; ok {
			sequence = append(sequence, value)
		}
		if name, ok := fieldName(key); ok {
			record = append(record, name+" |-> "+values[key])
		}
		function = append(function, key+" :> "+values[key])
	}
	switch len(keys) {
	case len(sequence):
		return "<<" + strings.Join(sequence, ", ") + ">>", nil
	case len(record):
		return "[" + strings.Join(record, ", ") + "]", nil
	}
	return "(" + strings.Join(function, " @@ ") + ")", nil
}

// fieldName removes the quotes from a key. It reports whether the key is a string that TLA+ accepts
// as the name of a record's field.
func fieldName(key string) (name string, ok bool) {
	name, ok = strings.CutPrefix(key, `"`)
	name = strings.TrimSuffix(name, `"`)
	letters := false
	for _, c := range name {
		letter := c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z'
		if !letter && c != '_' && (c < '0' || c > '9') {
			return "", false
		}
		letters = letters || letter
	}
	return name, ok && letters
}
