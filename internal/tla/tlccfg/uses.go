package tlccfg

import (
	"cmp"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Roots returns the definitions that the sections with some keywords name. Those of CONSTANT are
// the replacements.
func (c Config) Roots(tree *sany.Tree, module string, keywords ...string) (roots []*sany.Node) {
	symbols := tree.Symbols(module)
	for _, keyword := range keywords {
		names := c.Names(keyword)
		if keyword == "CONSTANT" {
			names = c.Replacements()
		}
		roots = append(roots, lists.Map(names, func(name string) *sany.Node {
			return tree.Entry(symbols[name])
		})...)
	}
	return roots
}

// Replaced returns the entries to which the cfg assigns. Each has the definition that stands to
// the right of its <-, or nil if it gets a value.
func (c Config) Replaced(tree *sany.Tree, module string) map[*sany.Node]*sany.Node {
	symbols, replaced := tree.Symbols(module), map[*sany.Node]*sany.Node{}
	for _, k := range c.Constants() {
		entry := tree.Entry(tree.Symbols(cmp.Or(k.module(), module))[k.Name])
		entries := []*sany.Node{entry}
		if k.module() != "" && entry.IsDefinition() {
			entries = copiesOf(tree, entry)
		}
		for _, entry := range entries {
			replaced[entry] = nil
			if k.sign.Text == "<-" {
				replaced[entry] = tree.Entry(symbols[k.value[len(k.value)-1].Text])
			}
		}
	}
	return replaced
}
