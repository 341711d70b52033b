package sany

import (
	"encoding/xml"
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// For the string "\f", we have observed that SANY writes &#12;. XML 1.0 forbids most control
// characters, so each passes the parser as a character for private use.

// standInBase is the stand-in for the character 0.
const standInBase = 0x10FF00

var controlReference = regexp.MustCompile(`&#([12]?\d|3[01]);`)

// unmarshal is [xml.Unmarshal], but allows references to control characters.
func unmarshal(text []byte, root *Node) error {
	if !controlReference.Match(text) {
		return xml.Unmarshal(text, root)
	}
	text = controlReference.ReplaceAllFunc(text, func(reference []byte) []byte {
		code, _ := strconv.Atoi(strings.Trim(string(reference), "&#;")) // These are digits.
		return fmt.Appendf(nil, "&#%d;", standInBase+code)
	})
	err := xml.Unmarshal(text, root)
	root.restoreControls()
	return err
}

func (n *Node) restoreControls() {
	n.Text = strings.Map(func(r rune) rune {
		if r >= standInBase && r < standInBase+' ' {
			return r - standInBase
		}
		return r
	}, n.Text)
	for _, child := range n.Children {
		child.restoreControls()
	}
}
