package tlccfg

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// TLC reads no negative numbers in a cfg. But Apalache does, and a log may have the key -1. For
// Key = {-1, a}, a new root module therefore defines the value, and the cfg replaces Key by that
// definition. The model value stays in the cfg, as the value of a new constant.

const (
	rootModule = "ViewstampRoot"
	rootText   = "---- MODULE " + rootModule + " ----\nEXTENDS %s\n" +
		"ViewstampSign == INSTANCE " + signModule + "\n%s\n====\n"
	// signModule keeps the names of Integers from clashing with the user's.
	signModule = "ViewstampSigns"
	signText   = "---- MODULE " + signModule + " ----\nEXTENDS Integers\n" +
		"Below(n) == (0 - n) - 1\n====\n"
)

// WithNegativeNumbers returns a cfg that TLC can read, its root module, and the further modules
// that it needs. Without a negative number, the cfg and the root module stay as they are.
func (c Config) WithNegativeNumbers(module string) (text, root string, files map[string][]byte) {
	var definitions, assignments []string
	expression := func(member string) string {
		if n, err := strconv.Atoi(member); err == nil && n < 0 {
			return fmt.Sprintf("ViewstampSign!Below(%d)", -(n + 1)) // 2147483648 is too large for TLC.
		} else if err == nil {
			return member
		}
		name := fmt.Sprint("ViewstampAtom", len(assignments))
		definitions = append(definitions, "CONSTANT "+name)
		assignments = append(assignments, "\nCONSTANT "+name+" = "+member)
		return name
	}
	for i, k := range c.Constants() {
		isNegative := func(member string) bool { return member[0] == '-' }
		if k.module() != "" || !slices.ContainsFunc(k.Members(), isNegative) {
			continue
		}
		name := fmt.Sprint("ViewstampValue", i)
		value := atom.ReplaceAllStringFunc(k.withoutComments(), expression)
		definitions = append(definitions, name+" == "+value)
		c = c.assign(k.Name, "<- "+name)
	}
	if len(definitions) == 0 {
		return c.Text, module, map[string][]byte{}
	}
	return c.Text + strings.Join(assignments, ""), rootModule, map[string][]byte{
		rootModule + ".tla": fmt.Appendf(nil, rootText, module, strings.Join(definitions, "\n")),
		signModule + ".tla": []byte(signText),
	}
}
