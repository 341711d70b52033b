package house

import (
	"cmp"
	"errors"
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"go/types"
	"path"
	"slices"
	"strconv"
	"strings"
)

// goFile is a Go file that parses.
type goFile struct {
	*File
	syntax *ast.File
	isTest bool
}

// goPackage is the Go files of one folder, without tests.
type goPackage struct {
	dir   string
	files []*goFile
}

// golang is what was parsed of the tree's Go files.
type golang struct {
	fileSet  *token.FileSet
	files    []*goFile
	packages map[string]*goPackage
	errors   []Finding
}

// isGoSource reports whether the Go tool would build the file in some package: those
// in testdata and in folders that start with a dot or an underscore it leaves alone.
func isGoSource(f *File) bool {
	if path.Ext(f.Path) != ".go" || f.inTestdata() {
		return false
	}
	return !slices.ContainsFunc(strings.Split(f.Path, "/"), func(element string) bool {
		return strings.HasPrefix(element, ".") || strings.HasPrefix(element, "_")
	})
}

func parseGo(files []*File) golang {
	g := golang{fileSet: token.NewFileSet(), packages: map[string]*goPackage{}}
	for _, f := range files {
		if !isGoSource(f) {
			continue
		}
		syntax, err := parser.ParseFile(g.fileSet, f.Path, f.text,
			parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			g.errors = append(g.errors, locate(f.Path, err))
			continue
		}
		parsed := &goFile{File: f, syntax: syntax, isTest: strings.HasSuffix(f.Path, "_test.go")}
		g.files = append(g.files, parsed)
		dir := path.Dir(f.Path)
		if g.packages[dir] == nil {
			g.packages[dir] = &goPackage{dir: dir}
		}
		if !parsed.isTest {
			g.packages[dir].files = append(g.packages[dir].files, parsed)
		}
	}
	return g
}

func locate(name string, err error) Finding {
	if list := scanner.ErrorList(nil); errors.As(err, &list) && len(list) > 0 {
		return Finding{Path: name, Line: list[0].Pos.Line, Text: list[0].Msg}
	}
	return Finding{Path: name, Line: 1, Text: err.Error()}
}

func checkSyntax(t *Tree, report report) {
	for _, e := range t.golang.errors {
		report(e.Path, e.Line, "%s", e.Text)
	}
}

// line is where a node starts.
func (g *golang) line(node ast.Node) int { return g.fileSet.Position(node.Pos()).Line }

// symbols returns what the package declares outside of tests: functions, types,
// constants and variables by name, methods as "Type.Name" and as "Name".
func (p *goPackage) symbols() map[string]bool {
	names := map[string]bool{}
	for _, f := range p.files {
		ast.Inspect(f.syntax, func(node ast.Node) bool {
			switch node := node.(type) {
			case *ast.File, *ast.GenDecl:
				return true
			case *ast.TypeSpec:
				names[node.Name.Name] = true
			case *ast.ValueSpec:
				for _, name := range node.Names {
					names[name.Name] = true
				}
			case *ast.FuncDecl:
				names[node.Name.Name] = true
				if node.Recv.NumFields() > 0 {
					receiver, _, _ := strings.Cut(types.ExprString(node.Recv.List[0].Type), "[")
					names[strings.TrimPrefix(receiver, "*")+"."+node.Name.Name] = true
				}
			}
			return false
		})
	}
	return names
}

// constant is one constant of a package.
type constant struct {
	name string
	// typeName is the declared type, carried over the lines of an iota block; empty
	// for an untyped constant.
	typeName string
	// text is the value of a constant that is a string literal.
	text string
	place
}

// sources returns the files of a folder's package; none if there is no such package.
func (g *golang) sources(dir string) []*goFile {
	return cmp.Or(g.packages[dir], &goPackage{}).files
}

// constants returns the constants of a folder's package, in the order of the text.
func (g *golang) constants(dir string) []constant {
	var found []constant
	for _, f := range g.sources(dir) {
		for _, decl := range f.syntax.Decls {
			block, ok := decl.(*ast.GenDecl)
			if !ok || block.Tok != token.CONST {
				continue
			}
			typeName := ""
			for _, spec := range block.Specs {
				value := spec.(*ast.ValueSpec)
				if value.Type != nil || len(value.Values) > 0 {
					typeName = identName(value.Type)
				}
				for i, name := range value.Names {
					c := constant{name: name.Name, typeName: typeName, place: place{f.Path, g.line(name)}}
					if i < len(value.Values) {
						c.text = stringLiteral(value.Values[i])
					}
					found = append(found, c)
				}
			}
		}
	}
	return found
}

func identName(expr ast.Expr) string {
	if ident, ok := expr.(*ast.Ident); ok {
		return ident.Name
	}
	return ""
}

func stringLiteral(expr ast.Expr) string {
	if literal, ok := expr.(*ast.BasicLit); ok && literal.Kind == token.STRING {
		if text, err := strconv.Unquote(literal.Value); err == nil {
			return text
		}
	}
	return ""
}
