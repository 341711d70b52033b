package members

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// A program that uses the library may give each member a name. The protocol never reads a name. The
// name belongs to the member's entry in the list, so it survives a move and a replaced disk.

// nameBytesMax bounds a name, so that a list with seven names stays below [BytesMax].
const nameBytesMax = 128

// SplitName splits a text of the form NAME=HOST:PORT. If the text has no equals sign, the name is
// empty. SplitName does not check the address.
func SplitName(text string) (name, address string, err error) {
	name, address, found := strings.Cut(text, "=")
	if !found {
		return "", text, nil
	}
	unfit := func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) }
	if name == "" || len(name) > nameBytesMax || !utf8.ValidString(name) ||
		strings.ContainsFunc(name, unfit) {
		return "", "", fmt.Errorf("the name in %.300q is invalid, expected NAME=HOST:PORT with a name "+
			"of 1 to %d bytes of printable text without spaces", text, nameBytesMax)
	}
	if strings.Contains(address, "=") {
		return "", "", fmt.Errorf("%.300q has several equals signs, expected NAME=HOST:PORT", text)
	}
	return name, address, nil
}

// withName returns changed, in which the member at the address mesh has the given name. changed is
// l or its next version. withName returns changed itself if the name is empty, or if the member has
// it already. A member keeps its first name.
func (l *List) withName(changed *List, mesh, name string) (*List, error) {
	m := changed.At(mesh)
	if name == "" || m == nil || m.Name == name {
		return changed, nil
	}
	if m.Name != "" {
		return nil, fmt.Errorf("node %d has the name %q, and cannot get the name %q; to rename it, "+
			"remove it and add it again", m.Node, m.Name, name)
	}
	if other := l.find(func(m *Member) bool { return m.Name == name }); other != nil {
		return nil, fmt.Errorf("node %d at %s has the name %q, expected another name; to keep the "+
			"name at a new address, use 'viewstamp member address'", other.Node, other.Mesh, name)
	}
	if changed == l {
		changed = l.next()
	}
	changed.At(mesh).Name = name
	return changed, nil
}

// NameOf returns the name of a node. It is empty if the node has none, or is no member.
func (l *List) NameOf(node wire.ReplicaID) string {
	if m := l.Member(node); m != nil {
		return m.Name
	}
	return ""
}
