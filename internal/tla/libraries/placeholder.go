package libraries

import (
	"archive/zip"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
)

// placeholders has, by module, the operators whose text does not do what their Java does. The text
// of ChiSquare is TRUE, and that of SelectInSubSeq counts from another position than its Java.
// CausalOrder chooses another order of concurrent events.
var placeholders = map[string][]string{
	"CSV":      {"CSVRead", "CSVRecords", "CSVWrite", "CSVWriteRecord"},
	"GraphViz": {"DotDiGraph"},
	"IOUtils": {
		"Deserialize", "IODeserialize", "IOEnv", "IOEnvExec", "IOEnvExecTemplate", "IOExec",
		"IOExecTemplate", "IOSerialize", "Serialize", "atoi",
	},
	"Json": {
		"JsonDeserialize", "JsonSerialize", "ToJson", "ToJsonArray", "ToJsonObject", "ndJsonDeserialize",
		"ndJsonSerialize",
	},
	"SVG": {
		"NodeOfRingNetwork", "NodesOfDirectedMultiGraph", "PointOnLine", "SVGElemToString",
	},
	"SequencesExt": {"SelectInSubSeq", "SelectLastInSubSeq"},
	"Statistics":   {"ChiSquare"},
	"VectorClocks": {"CausalOrder"},
}

// overridden lists the fetched modules of which the jar has some operators in Java. Their text has
// the same meaning, but TLC may fail on it, as on the infinite set of paths in a graph.
var overridden = []string{
	"BagsExt", "Bitwise", "Combinatorics", "DyadicRationals", "FiniteSetsExt", "Functions", "Graphs",
	"SequencesExt", "UndirectedGraphs", "VectorClocks",
}

// IsOverridden reports whether the jar of CommunityModules has Java for a fetched module.
func IsOverridden(module string) bool { return slices.Contains(overridden, module) }

// NeedsJava reports whether a module of CommunityModules is left out because it needs its Java.
func NeedsJava(module string) bool {
	return placeholders[module] != nil && !Has(module) || module == "ShiViz" // That one imports Json.
}

// Placeholder describes the first use below some roots of an operator whose Java is not on a class
// path, and the remedy. It returns "" if there is none. replaced has the assignments of the cfg.
func Placeholder(
	tree *sany.Tree, replaced map[*sany.Node]*sany.Node, classPath []string, roots ...*sany.Node,
) (reason string) {
	tree.Walk(func(n *sany.Node) bool {
		operator := tree.Operator(n)
		if n.IsDefinition() && slices.Contains(roots, n) { // The cfg names the operator itself.
			operator = n
		}
		if _, isReplaced := replaced[n]; isReplaced || reason != "" {
			return false
		}
		if _, isReplaced := replaced[operator]; isReplaced || !operator.IsDefinition() {
			return true
		}
		module := operator.Body().Module()
		name := operator.Name()[strings.LastIndex(operator.Name(), "!")+1:]
		if slices.Contains(placeholders[module], name) && !hasJava(classPath, module) {
			reason = fmt.Sprintf("%s uses %s of module %s, whose text is only a placeholder for Java "+
				"code that is missing; name a current tla2tools.jar in TLA_TOOLS, and "+
				"CommunityModules-deps.jar with --library", n.Where(), name, module)
		}
		return true
	}, roots...)
	return reason
}

// hasJava reports whether a folder or a jar has the class that overrides a module.
func hasJava(classPath []string, module string) bool {
	hasClass := func(entry fs.FS) bool {
		return slices.ContainsFunc([]string{"tlc2/overrides/", "tlc2/module/", ""}, func(in string) bool {
			_, err := fs.Stat(entry, in+module+".class")
			return err == nil
		})
	}
	return slices.ContainsFunc(classPath, func(path string) bool {
		jar, err := zip.OpenReader(path)
		if err != nil {
			return hasClass(os.DirFS(path))
		}
		defer func() { _ = jar.Close() }() // It was only read.
		return hasClass(jar)
	})
}
