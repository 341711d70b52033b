package sany

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// A tree has up to millions of elements, and encoding/xml takes longer to read them than TLC takes
// for a small search. It also refuses the &#12; that SANY writes for the string "\f". So this file
// reads the XML itself. BenchmarkScan compares the two.

// batchSize is the number of nodes, or of pointers to children, that are allocated at once.
const batchSize = 1024

var errCutOff = errors.New("the XML is cut off")

// scanner builds the nodes of an XML document. It skips attributes, comments and declarations.
type scanner struct {
	// rest is the text that is still to be read.
	rest string
	// pending has the open elements, each followed by its children so far.
	pending []*Node
	// open has the indexes of the open elements in pending.
	open []int
	// spareNodes and spareLists are what is left of the latest batches.
	spareNodes []Node
	spareLists []*Node
}

// scan returns the root element.
func scan(text string) (*Node, error) {
	s := scanner{rest: strings.ReplaceAll(text, "\r\n", "\n")}
	for len(s.pending) == 0 || len(s.open) > 0 {
		characters, err := s.upTo("<")
		if err == nil {
			characters, err = unescape(characters)
		}
		if err != nil {
			return nil, err
		}
		s.addText(characters)
		if err := s.readMarkup(); err != nil {
			return nil, err
		}
	}
	return s.pending[0], nil
}

// upTo returns the text before a delimiter, and consumes both.
func (s *scanner) upTo(delimiter string) (string, error) {
	text, rest, found := strings.Cut(s.rest, delimiter)
	if !found {
		return "", errCutOff
	}
	s.rest = rest
	return text, nil
}

// readMarkup reads what follows a <.
func (s *scanner) readMarkup() error {
	const cdata = "![CDATA["
	switch {
	case strings.HasPrefix(s.rest, cdata):
		text, err := s.upTo("]]>")
		s.addText(strings.TrimPrefix(text, cdata))
		return err
	case strings.HasPrefix(s.rest, "!--"):
		_, err := s.upTo("-->")
		return err
	}
	tag, err := s.upTo(">")
	switch {
	case err != nil, strings.HasPrefix(tag, "?"):
		return err
	case strings.HasPrefix(tag, "/"):
		return s.end(tag[1:])
	}
	tag, isEmpty := strings.CutSuffix(tag, "/")
	name, _, _ := strings.Cut(tag, " ")
	if s.begin(name); isEmpty {
		return s.end(name)
	}
	return nil
}

func (s *scanner) addText(text string) {
	if text != "" && len(s.open) > 0 {
		s.pending[s.open[len(s.open)-1]].Text += text
	}
}

func (s *scanner) begin(tag string) {
	if len(s.spareNodes) == 0 {
		s.spareNodes = make([]Node, batchSize)
	}
	n := &s.spareNodes[0]
	n.tag, s.spareNodes = tag, s.spareNodes[1:]
	s.open, s.pending = append(s.open, len(s.pending)), append(s.pending, n)
}

func (s *scanner) end(tag string) error {
	if len(s.open) == 0 || s.pending[s.open[len(s.open)-1]].tag != tag {
		return fmt.Errorf("the XML has a stray </%.80s>", tag)
	}
	at := s.open[len(s.open)-1]
	if children := s.pending[at+1:]; len(children) > 0 {
		if len(s.spareLists) < len(children) {
			s.spareLists = make([]*Node, max(batchSize, len(children)))
		}
		count := copy(s.spareLists, children)
		s.pending[at].Children, s.spareLists = s.spareLists[:count:count], s.spareLists[count:]
	}
	s.open, s.pending = s.open[:len(s.open)-1], s.pending[:at+1]
	return nil
}

var entities = map[string]rune{"amp": '&', "lt": '<', "gt": '>', "quot": '"', "apos": '\''}

// unescape replaces the references to characters.
func unescape(text string) (string, error) {
	if !strings.Contains(text, "&") {
		return text, nil
	}
	parts := strings.Split(text, "&")
	for i, part := range parts[1:] {
		name, rest, _ := strings.Cut(part, ";")
		character, isKnown := entities[name]
		if !isKnown {
			digits, base := strings.TrimPrefix(name, "#"), 10
			if hex, isHex := strings.CutPrefix(name, "#x"); isHex {
				digits, base = hex, 16
			}
			code, err := strconv.ParseInt(digits, base, 32)
			if err != nil {
				return "", fmt.Errorf("the XML has the unknown reference &%.20s;", name)
			}
			character = rune(code)
		}
		parts[i+1] = string(character) + rest
	}
	return strings.Join(parts, ""), nil
}
