package tlccfg

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
)

// Enter adds each name of the file to a ledger, with its keyword as its kind. It returns the new
// parts, which are unchecked. It leaves the constants to [Config.AccountForConstants].
func (c Config) Enter(l *account.Ledger) []*account.Part {
	before := len(l.Parts)
	for _, s := range c.Sections {
		for _, w := range s.Words {
			if s.Keyword != "CONSTANT" {
				l.Enter(s.Keyword, w.Text, "")
			}
		}
	}
	return l.Parts[before:]
}

// AccountForConstants says what TLC does with each assignment. If tree is nil, all count as used.
//
// TLC silently ignores an assignment to a name that the module lacks. That is harmless in a cfg
// which several modules share. But MaxStep = 5 was meant to override MaxSteps == 2, and TLC would
// search within the wrong bound.
func (c Config) AccountForConstants(l *account.Ledger, tree *sany.Tree, module string) {
	instances := sync.OnceValue(func() instances { return c.instancesIn(tree, module) })
	for _, k := range c.Constants() {
		value := c.Text[k.value[0].At:k.value[len(k.value)-1].End()]
		part := l.Enter("CONSTANT", k.Name+" "+k.sign.Text+" "+value, "")
		target := cmp.Or(k.module(), module)
		if part.Check(); tree == nil {
			continue
		}
		switch entry := tree.Entry(tree.Symbols(target)[k.symbol()]); {
		case entry.IsDefinition():
			if reason := instances().ignores(k, entry); reason != "" {
				part.Invalidate(reason)
			}
		case entry.Tag() == "" && !c.declaresModelValue(k):
			c.accountForStray(part, k, tree, target)
		}
	}
}

// accountForStray accounts for an assignment to none of the module's names.
func (c Config) accountForStray(part *account.Part, k Constant, tree *sany.Tree, module string) {
	const reason = "the module has no such name, so TLC ignores it; "
	names, assigned := constantsOf(tree, module), lists.Map(c.Constants(), Constant.symbol)
	for _, name := range names {
		withoutInstance := name[strings.LastIndex(name, "!")+1:]
		isOverridden := slices.Contains(assigned, name) || slices.Contains(c.Replacements(), name)
		if k.Value != k.Name && !isOverridden && suggest.IsNear(k.symbol(), withoutInstance) {
			if name != withoutInstance {
				name = k.in(tree.Entry(tree.Symbols(module)[name]))
			}
			part.Invalidate(reason + "write " + name + ", or remove the line")
			return
		}
	}
	part.Suspect(reason + suggest.Hint(k.symbol(), names))
}

// declaresModelValue reports whether an assignment is a = a, beside one such as Node = {a, b}.
func (c Config) declaresModelValue(k Constant) bool {
	return k.Value == k.Name && slices.ContainsFunc(c.Constants(), func(other Constant) bool {
		return other.Name != k.Name && slices.Contains(other.Members(), k.Name)
	})
}

// constantsOf returns the constants of a module, and its constant definitions without parameters.
func constantsOf(tree *sany.Tree, module string) []string {
	symbols := tree.Symbols(module)
	return lists.Filter(slices.Sorted(maps.Keys(symbols)), func(name string) bool {
		entry := tree.Entry(symbols[name])
		return entry.IsConstant() && entry.Find("arity").Text == "0" && entry.Standard() == ""
	})
}

// symbol returns the name without the arguments of an assignment such as Weight(a) = 2.
func (k Constant) symbol() string {
	name, _, _ := strings.Cut(k.Name, "(")
	return strings.TrimSpace(name)
}

// module returns the M of an assignment such as Max = [M] 3, or "".
func (k Constant) module() string {
	if len(k.value) > 1 && k.value[0].Text == "[" {
		return k.value[1].Text
	}
	return ""
}
