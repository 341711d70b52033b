package tlccfg

import (
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
)

// An INSTANCE copies the definitions of a module, and the bodies of the copies still call the
// originals. TLC applies Limit <- Large only to the root module's Limit. If that is a copy, the
// instantiated module keeps its own Limit (https://github.com/tlaplus/tlaplus/issues/792). The form
// Limit <- [Count] Large replaces the body, which the copies share.

// instances finds the assignments of a cfg that an INSTANCE hides.
type instances struct {
	tree     *sany.Tree
	replaced map[*sany.Node]*sany.Node
	// calls has each use of a definition that TLC evaluates as it is written.
	calls []*sany.Node
}

func (c Config) instancesIn(tree *sany.Tree, module string) instances {
	in := instances{tree: tree, replaced: c.Replaced(tree, module)}
	symbols, roots := tree.Symbols(module), tree.Assumptions(module)
	for _, name := range slices.Concat(c.Without(Alias).Definitions(), c.Goals()) {
		roots = append(roots, tree.Entry(symbols[name]))
	}
	tree.Walk(func(n *sany.Node) bool {
		if callee := tree.Operator(n); callee.IsDefinition() && !in.isReplaced(callee) {
			in.calls = append(in.calls, n)
		}
		return !in.isReplaced(n)
	}, roots...)
	return in
}

func (in instances) isReplaced(entry *sany.Node) bool {
	_, isReplaced := in.replaced[entry]
	return isReplaced
}

// ignores says where TLC ignores an assignment to the definition target, and what to write. It
// returns "" if the assignment holds everywhere.
func (in instances) ignores(k Constant, target *sany.Node) string {
	for _, call := range in.calls {
		// Beside Limit, the name I!Limit is another operator, which a replacement may call on purpose.
		callee := in.tree.Operator(call)
		if strings.HasSuffix("!"+target.Name(), "!"+callee.Name()) && hasBodyOf(callee, target) {
			return fmt.Sprintf("TLC ignores it at %s, because of an INSTANCE "+
				"(https://github.com/tlaplus/tlaplus/issues/792); write %s", call.Where(), k.in(target))
		}
	}
	return ""
}

// in returns the assignment in the form that replaces the original of a definition.
func (k Constant) in(definition *sany.Node) string {
	name := definition.Name()
	name = name[strings.LastIndex(name, "!")+1:] + strings.TrimPrefix(k.Name, k.symbol())
	value := strings.TrimSpace(strings.TrimPrefix(k.Value, "<-"))
	if k.module() != "" {
		_, value, _ = strings.Cut(value, "]")
	}
	return fmt.Sprintf("%s %s [%s] %s", name, k.sign.Text, definition.Body().Module(),
		strings.TrimSpace(value))
}

// copiesOf returns a definition, and the copies of it that instances have made.
func copiesOf(tree *sany.Tree, definition *sany.Node) []*sany.Node {
	copies := []*sany.Node{definition}
	for _, entry := range tree.Entries {
		if entry.IsDefinition() && hasBodyOf(entry, definition) &&
			substitutions(entry) >= substitutions(definition) {
			copies = append(copies, entry)
		}
	}
	return copies
}

func hasBodyOf(a, b *sany.Node) bool { return a.Body().Place() == b.Body().Place() }

// substitutions counts the instances with parameters that stand between a copy and its original.
func substitutions(definition *sany.Node) (count int) {
	for x := definition.Find("body", "*"); x.Tag() == "SubstInNode"; x = x.Find("body", "*") {
		count++
	}
	return count
}
