package house

import (
	"go/ast"
	"slices"
)

// checkHeaders reports each if or switch whose header changes a field. A reader takes a header for
// a condition, and overlooks the change.
func checkHeaders(t *Tree, report report) {
	for _, p := range t.golang.packages {
		for _, f := range p.files {
			ast.Inspect(f.syntax, func(node ast.Node) bool {
				if changesField(headerOf(node)) {
					report(f.Path, t.golang.line(node),
						"the header changes a field; make that a statement of its own")
				}
				return true
			})
		}
	}
}

// headerOf returns the statement before the condition of an if or a switch, or nil.
func headerOf(node ast.Node) ast.Stmt {
	switch node := node.(type) {
	case *ast.IfStmt:
		return node.Init
	case *ast.SwitchStmt:
		return node.Init
	case *ast.TypeSwitchStmt:
		return node.Init
	}
	return nil
}

func changesField(statement ast.Stmt) bool {
	switch statement := statement.(type) {
	case *ast.IncDecStmt:
		return isField(statement.X)
	case *ast.AssignStmt:
		return slices.ContainsFunc(statement.Lhs, isField)
	}
	return false
}

// isField reports whether an expression is a field, an element of one, or the target of a pointer.
func isField(expression ast.Expr) bool {
	switch expression := ast.Unparen(expression).(type) {
	case *ast.SelectorExpr, *ast.StarExpr:
		return true
	case *ast.IndexExpr:
		return isField(expression.X)
	}
	return false
}
