package mutants

import (
	_ "embed" // For the text above the table.
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// TableFile is the table of all mutants, relative to the root of the tree, with slashes.
const TableFile = Folder + "/README.md"

// tableHead stands above the table.
//
//go:embed table_head.txt
var tableHead string

// columns of the table; the last is the only one that is measured.
var columns = []string{
	"mutant", "rules", "what it breaks", "like", "layer", "caught by", "s",
}

// Table returns the text of the table. seconds says how long each mutant took; one that is not
// in it has a dash.
func Table(patches []Patch, seconds map[string]float64) string {
	var b strings.Builder
	b.WriteString(tableHead)
	b.WriteString(summary(patches))
	row := beginTable(&b, columns)
	for _, p := range patches {
		took := "-"
		if s, found := seconds[p.Name]; found {
			took = strconv.FormatFloat(s, 'f', 1, 64)
		}
		row([]string{
			p.link(), strings.Join(p.Rules, " "),
			escape(p.Breaks), escape(p.Like), p.Layer.String(),
			"`" + strings.TrimPrefix(p.Catch.String(), "go ") + "`", took,
		})
	}
	return b.String()
}

// beginTable writes the head of a Markdown table and returns a function that writes a row.
func beginTable(b *strings.Builder, columns []string) (row func(cells []string)) {
	row = func(cells []string) { fmt.Fprintf(b, "| %s |\n", strings.Join(cells, " | ")) }
	row(columns)
	row(slices.Repeat([]string{"---"}, len(columns)))
	return row
}

// link is the Markdown link from a table to the patch, which lies in a folder named for the
// package that it changes.
func (p Patch) link() string {
	folder := ""
	if len(p.Changes) > 0 {
		folder = path.Base(path.Dir(p.Changes[0].File))
	}
	return fmt.Sprintf("[%s](%s)", p.Name, path.Join(folder, p.Name+suffix))
}

// escape keeps a text within its cell.
func escape(text string) string { return strings.ReplaceAll(text, "|", `\|`) }

// summary counts the mutants by layer and names the rules that they break.
func summary(patches []Patch) string {
	var layers, broken []string
	for _, l := range Layers() {
		if n := lists.Count(patches, func(p Patch) bool { return p.Layer == l }); n > 0 {
			layers = append(layers, fmt.Sprintf("%s %d", l, n))
		}
	}
	rules := slices.Concat(lists.Map(patches, func(p Patch) []string { return p.Rules })...)
	for number := 1; number <= 99; number++ {
		if rule := fmt.Sprintf("R%d", number); slices.Contains(rules, rule) {
			broken = append(broken, rule)
		}
	}
	return fmt.Sprintf("%d mutants: %s. They break %s.\n\n", len(patches),
		strings.Join(layers, ", "), strings.Join(broken, " "))
}
