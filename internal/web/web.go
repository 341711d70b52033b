package web

import (
	"embed"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"io/fs"
	"regexp"
	"strings"
)

// Files are the pages, style sheets and modules.
//
//go:embed *.html *.css *.js
var Files embed.FS

var moduleSyntax = regexp.MustCompile(`(?m)^(import .*;$|export )`)

// Inline concatenates files for use inside a page, without their imports and exports.
func Inline(names ...string) string {
	var all []byte
	for _, name := range names {
		text, err := Files.ReadFile(name)
		if err != nil {
			panic(err) // The names are constants of the caller.
		}
		all = append(all, text...)
	}
	return moduleSyntax.ReplaceAllString(string(all), "")
}

// WriteTracePage writes the trace page, which needs no other file. trace.js describes its data.
func WriteTracePage(w io.Writer, title, about string, data any) error {
	text, err := json.Marshal(data) // It escapes <, so no text of a trace ends the script.
	if err != nil {
		return fmt.Errorf("write page: %w", err)
	}
	_, err = strings.NewReplacer(
		"{{title}}", html.EscapeString(title), "{{about}}", html.EscapeString(about),
		"{{data}}", string(text), "/*css*/", Inline("shared.css", "trace.css"), "/*js*/",
		Inline("dom.js", "strip.js", "sentences.js", "references.js", "arrows.js", "trace.js"),
	).WriteString(w, Inline("trace.html"))
	if err != nil {
		return fmt.Errorf("write page: %w", err)
	}
	return nil
}

// Passage is a rule, a TLA+ definition or a Go function, with its place in the repository.
type Passage struct {
	Kind string `json:"kind"` // Rule, TLA+ or Go
	Name string `json:"name"`
	Path string `json:"path"`
	Line int    `json:"line"`
	Text string `json:"text"`
}

// otherTopics are the steps and invariants that the table of actions lacks, in its columns.
const otherTopics = `
| Heartbeat | | R10 | ReceiveCommit | | Replica.sendCommit | |
| Retransmit | | R10 | ReceivePrepare | | Replica.retransmit | |
| Admit | | R8 | ReceivePrepare | | Replica.admit | |
| Network | | R10 | Progress | | Replica.onTick | |
| PreVote | | R26 | Granting | | Replica.onPreVote | |
| Seal | | R38 | ReceiveStartViewChange | | Replica.advanceSeal | |
| Corruption | | R12 | SendDoViewChange | | Replica.newVote | |
| StallTruncate | | R6 | StallTruncate | | Replica.mutantTruncateOnStall | |
| CommitAgree | | R12 | CommitAgree | | | |
| AckedDurable | | R1 | AckedDurable | | | |
| PrepareOKBacked | | R3 | PrepareOKBacked | | | |
| OneVote | | R1 | SendDoViewChange | | Replica.newVote | |
| Assertions | | R6 | PipelineBacked | | Replica.checkInvariants | |
`

// passageKind says which column of a row names such passages, and where they are defined.
type passageKind struct {
	kind, files string
	column      int
	name        *regexp.Regexp
	// start is the text that begins a definition, and extent a pattern for the whole passage.
	start, extent string
}

var passageKinds = []passageKind{
	{
		"Rule", "docs/reference/rules.md", 2, regexp.MustCompile(`(R\d+)`), "## %s:",
		`## %s:(?s:.*?)\n- `,
	},
	{"TLA+", "spec/*.tla", 3, regexp.MustCompile(`(\w+)`), "\n%s", `(\\\*.*\n)*%s\b.*==.*\n(.+\n)*`},
	{
		"Go", "impl/vsr/*.go", 5, regexp.MustCompile(`Replica\.(\w+)`), "*Replica) %s(",
		`(//.*\n)*func \(r \*Replica\) %s\((?s:.*?)\n}\n`,
	},
}

// vsrModules are the TLA+ modules of the production protocol. Others reuse its action names.
var vsrModules = regexp.MustCompile(
	`/(VSR|Normal|CommitWalk|Repair|ViewChange|Recovery|Failover)\.tla$`)

// References returns the passages for each action in the table of spec/actions.md, and
// for the other topics. It fails if a passage is not in sources.
func References(sources fs.FS) (map[string][]Passage, error) {
	table, err := fs.ReadFile(sources, "spec/actions.md")
	if err != nil {
		return nil, fmt.Errorf("read the table of actions: %w", err)
	}
	_, actions, _ := strings.Cut(string(table), "| step | VRR |")
	topics := map[string][]Passage{}
	for row := range strings.Lines(actions + otherTopics) {
		cells := strings.Split(strings.TrimPrefix(row, "|"), "|")
		if len(cells) < 8 || !strings.HasPrefix(row, "| ") || strings.Contains(cells[0], "---") {
			continue
		}
		topic := strings.Trim(cells[6], " `")
		if topic == "" {
			topic = strings.TrimSpace(cells[0])
		}
		topics[topic] = nil
		for _, k := range passageKinds {
			for _, name := range k.name.FindAllStringSubmatch(cells[k.column], -1) {
				p := Passage{Kind: k.kind, Name: name[1]}
				if !p.find(sources, k) {
					return nil, fmt.Errorf("%s links to %s, which is not in %s", topic, p.Name, k.files)
				}
				topics[topic] = append(topics[topic], p)
			}
		}
	}
	return topics, nil
}

func (p *Passage) find(sources fs.FS, k passageKind) bool {
	pattern := regexp.MustCompile("(?m)^" + fmt.Sprintf(k.extent, p.Name))
	paths, _ := fs.Glob(sources, k.files) // The pattern is well formed.
	for _, path := range paths {
		if p.Kind == "TLA+" && !vsrModules.MatchString(path) || strings.HasSuffix(path, "_test.go") {
			continue
		}
		data, _ := fs.ReadFile(sources, path) // An unreadable file has no passage.
		text := strings.ReplaceAll(string(data), "\r\n", "\n")
		before, _, found := strings.Cut(text, fmt.Sprintf(k.start, p.Name))
		if !found {
			continue
		}
		from := strings.LastIndex(before, "\n\n") + 1
		if at := pattern.FindStringIndex(text[from:]); at != nil {
			p.Path, p.Line = path, strings.Count(text[:from+at[0]], "\n")+1
			p.Text = strings.TrimSpace(strings.TrimSuffix(text[from+at[0]:from+at[1]], "- "))
			return true
		}
	}
	return false
}
