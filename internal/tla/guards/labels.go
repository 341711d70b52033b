package guards

import (
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
)

// Without pc[self] = "l", a process jumps to any label, which says nothing about the properties.
// But pc[other] = "Done" is a wait for another process, and a guard like any other.

// testsOwnLabel reports whether a guard says at which label the process of the current step stands.
// A step that changes nothing, such as PlusCal's Terminating, is one of all processes.
func (f *finder) testsOwnLabel(n *sany.Node) bool {
	n, operator := f.open(n)
	if operator == "$BoundedForall" {
		return !f.hasPrime(f.step) && f.testsOwnLabel(n.Operands()[0])
	} else if operator != "=" {
		return false
	}
	left, operator := f.open(n.Operands()[0])
	if operator != "$FcnApply" {
		return f.isPC(left)
	}
	return f.isPC(left.Operands()[0]) && (!f.hasPrime(f.step) || f.moves(left.Operands()[1]))
}

func (f *finder) isPC(n *sany.Node) bool {
	return f.tree.Operator(n).IsVariable() && f.tree.Operator(n).Name() == "pc"
}

func (f *finder) hasPrime(n *sany.Node) bool {
	return f.tree.Has(n, func(x *sany.Node) bool { return f.tree.Operator(x).Standard() == "'" })
}

// isExceptOfPC reports whether an expression has the form [pc EXCEPT ...].
func (f *finder) isExceptOfPC(n *sany.Node) bool {
	return f.tree.Operator(n).Standard() == "$Except" && f.isPC(n.Operands()[0])
}

// moves reports whether the current step changes the label of a process, itself or by a call such
// as Goto(process, "l").
func (f *finder) moves(process *sany.Node) bool {
	isProcess := func(n *sany.Node) bool { return isSame(n, process) }
	return f.tree.Has(f.step, func(n *sany.Node) bool {
		if f.isExceptOfPC(n) {
			return slices.ContainsFunc(n.Operands()[1:], func(pair *sany.Node) bool {
				return isProcess(pair.Operands()[0].Operands()[0])
			})
		}
		callee := f.meaningOf(f.tree.Operator(n))
		return callee.IsDefinition() && slices.ContainsFunc(n.Operands(), isProcess) &&
			f.tree.Has(callee, f.isExceptOfPC)
	})
}

// isSame reports whether two expressions differ only in where they stand.
func isSame(a, b *sany.Node) bool {
	return a.Tag() == b.Tag() && (a.Tag() == "location" ||
		strings.TrimSpace(a.Text) == strings.TrimSpace(b.Text) &&
			slices.EqualFunc(a.Children, b.Children, isSame))
}
