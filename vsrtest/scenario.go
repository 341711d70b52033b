package vsrtest

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/input"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
)

// Scenario is a run that aims at one bug, written as moves that any implementation can follow.
// docs/conformance/scenarios.md defines the language. Get one from [ReadScenarios], [ParseScenario]
// or [BuiltInScenarios], and play it with [Options.Scenarios].
type Scenario struct {
	// Name stands for the scenario in reports.
	Name string
	// Text is the scenario as it was written.
	Text string
	// Replicas is the size of its group. It is 0 if the scenario fits any group of at least three.
	Replicas int

	// needs lists the failure models with which it can be played. Nil means any.
	needs []Recovery
	moves []move
}

// move is one command of a scenario. The parser has checked its words.
type move struct {
	line  int
	words []string
}

func (m move) verb() string   { return m.words[0] }
func (m move) String() string { return strings.Join(m.words, " ") }

// The verbs that the code outside of the interpreter tells apart.
const (
	verbGiven  = "given"
	verbDuring = "during"
	verbExpect = "expect"
	verbFill   = "fill"
	verbDamage = "damage"
)

// forms has the arguments of each verb. A LINK is two replicas, and a REQUEST is a client that has
// sent one. DAMAGE, KINDS and FACTS each take all remaining words.
var forms = map[string]string{
	Request: "CLIENT REPLICA", "again": "REQUEST REPLICA", "commit": "COUNT REPLICA",
	Tick: "REPLICA", Timeout: "REPLICA", "leave": "REPLICA", "elect": "VIEW SET KINDS",
	Restart: "REPLICA", "reboot": "SET", verbDamage: "DAMAGE", down: "SET",
	"run": "SET KINDS", "rounds": "SET KINDS", "wait": "COUNT", "withhold": "",
	"late": "LINK KINDS", "first": "LINK KINDS", "last": "LINK KINDS",
	"drop": "SET SET KINDS", "isolate": "SET", "heal": "",
	verbGiven: "FACTS", "until": "FACTS", verbFill: "FACTS", verbDuring: "FACTS", verbExpect: "FACTS",
}

// simulatorVerbs has the remedy for commands of 'viewstamp sim scenario' that an author may try.
var simulatorVerbs = map[string]string{
	"cut":   "withhold takes the messages out of flight, and drop or isolate cuts links",
	"crash": "reboot restarts a set of replicas, and isolate keeps a replica away",
	"lose":  "damage restarts a replica with a loss of data, and drop loses messages",
}

const (
	// groupMax is the largest group whose replicas each have one digit.
	groupMax = 10
	// countMax bounds the work that one move can ask for, and movesMax the number of moves.
	countMax, movesMax = 10_000, 10_000
	// fillClient sends the requests of the moves fill and commit.
	fillClient = "d"
)

// ReadScenarios reads a file, or each file of a folder whose name ends in .txt.
func ReadScenarios(path string) ([]Scenario, error) {
	paths := []string{path}
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		entries, err := os.ReadDir(path)
		if err != nil {
			return nil, fmt.Errorf("list the scenarios: %w", err)
		}
		paths = nil
		for _, entry := range entries {
			name := entry.Name()
			if strings.EqualFold(filepath.Ext(name), ".txt") && name[0] != '.' && !entry.IsDir() {
				paths = append(paths, filepath.Join(path, name))
			}
		}
		if len(paths) == 0 {
			return nil, fmt.Errorf("%s: the folder has no scenario; expected files that end in .txt", path)
		}
	}
	var all []Scenario
	for _, path := range paths {
		text, err := input.ReadFile(path)
		if err != nil {
			return nil, err
		}
		s, err := ParseScenario(path, text)
		if err != nil {
			return nil, err
		}
		all = append(all, s)
	}
	return all, nil
}

// ParseScenario reads the text of a scenario. An error begins with the name and the line.
func ParseScenario(name, text string) (Scenario, error) {
	decoded, err := io.ReadAll(input.Decode(strings.NewReader(text)))
	if err != nil {
		return Scenario{}, fmt.Errorf("%s: %w", name, err)
	}
	p := parser{Scenario: Scenario{Name: name, Text: text}}
	for i, line := range lineEnd.Split(string(decoded), -1) {
		line, _, _ = strings.Cut(line, "#")
		for command := range strings.SplitSeq(line, ";") {
			m := move{i + 1, strings.Fields(command)}
			if len(m.words) == 0 {
				continue
			}
			if err := p.add(m); err != nil {
				return Scenario{}, fmt.Errorf("%s:%d: %.80q: %w", name, m.line, m, err)
			}
		}
	}
	if len(p.moves) == 0 {
		return Scenario{}, fmt.Errorf("%s: found no move; 'viewstamp test scenarios' lists examples",
			name)
	}
	return p.Scenario, nil
}

var (
	lineEnd  = regexp.MustCompile(`\r\n?|\n`)
	kindName = regexp.MustCompile(`^-?\w[\w.:-]*$`)
)

// parser has what a scenario has said so far.
type parser struct {
	Scenario
	// requested lists the clients that have sent a request.
	requested []string
}

func (p *parser) add(m move) error {
	verb, arguments := m.verb(), m.words[1:]
	form, isMove := forms[verb]
	switch {
	case verb == "group" || verb == "recovery":
		return p.addHeading(verb, arguments)
	case simulatorVerbs[verb] != "":
		return fmt.Errorf("%s is no move of this language; %s", verb, simulatorVerbs[verb])
	case !isMove:
		return fmt.Errorf("unknown move, %s", suggest.Hint(verb, slices.Sorted(maps.Keys(forms))))
	case p.has(down):
		return errors.New("it follows down, which ends a scenario; use isolate before other moves")
	case verb == verbDuring && p.has(verbDuring):
		return errors.New("a scenario may have only one during; use until for the others")
	case len(p.moves) == movesMax:
		return fmt.Errorf("a scenario may have at most %d moves", movesMax)
	case verb == verbFill || verb == "commit":
		p.requested = append(p.requested, fillClient)
	}
	if err := p.checkArguments(verb, strings.Fields(form), arguments); err != nil {
		return err
	}
	if verb == down && (arguments[0] == everyone || len(arguments[0]) > tolerated(p.digits())) {
		return fmt.Errorf("only a minority may be down, which is at most %d", tolerated(p.digits()))
	}
	p.moves = append(p.moves, m)
	return nil
}

func (p *parser) addHeading(verb string, arguments []string) error {
	if len(p.moves) > 0 || verb == "group" && p.Replicas > 0 || verb == "recovery" && p.needs != nil {
		return fmt.Errorf("%s may stand only once, before the first move", verb)
	}
	if verb == "group" {
		size, err := strconv.Atoi(strings.Join(arguments, " "))
		if err != nil || size < 3 || size > groupMax {
			return fmt.Errorf("expected a group of 3 to %d replicas", groupMax)
		}
		p.Replicas = size
		return nil
	}
	p.needs = lists.Map(arguments, func(word string) Recovery { return Recovery(word) })
	isUnknown := func(r Recovery) bool { return r != NoRestarts && r != Diskless && r != Durable }
	if len(p.needs) == 0 || slices.ContainsFunc(p.needs, isUnknown) {
		return errors.New("expected one or more of none, diskless and durable")
	}
	return nil
}

// digits returns how many replicas or sides the scenario can name.
func (s Scenario) digits() int { return max(s.Replicas, 3) }

func (s Scenario) has(verb string) bool {
	return slices.ContainsFunc(s.moves, func(m move) bool { return m.verb() == verb })
}

func (p *parser) checkArguments(verb string, form, words []string) error {
	wrongCount := fmt.Errorf("expected %s", strings.Join(append([]string{verb}, form...), " "))
	for i, what := range form {
		switch rest := words[i:]; {
		case what == "KINDS":
			return checkKinds(rest)
		case what == "FACTS":
			return p.checkFacts(rest)
		case what == "DAMAGE":
			return p.checkDamage(rest)
		case len(rest) == 0:
			return wrongCount
		}
		if err := p.checkWord(what, words[i]); err != nil {
			return err
		}
	}
	if len(words) > len(form) {
		return wrongCount
	}
	return nil
}

func (p *parser) checkWord(what, word string) error {
	isNumber := strings.Trim(word, "0123456789") == ""
	number, err := strconv.Atoi(word)
	switch {
	case what == "SET" && word == everyone, what == "VIEW" && word == "N":
	case what == "SET" && !isNumber:
		return fmt.Errorf("%.40q is no set of replicas; expected digits such as 02, or *", word)
	case what == "LINK" && (!isNumber || len(word) != 2):
		return fmt.Errorf("%.40q is no link; expected a sender and a receiver, such as 02", word)
	case what == "REPLICA" && (!isNumber || len(word) != 1):
		return fmt.Errorf("%.40q is no replica; expected one digit", word)
	case what == "SET", what == "LINK", what == "REPLICA":
		if highest := int(slices.Max([]byte(word)) - '0'); highest >= p.digits() {
			return fmt.Errorf("there is no replica %d; the replicas are 0 to %d, unless a first line "+
				"such as \"group 5\" gives more", highest, p.digits()-1)
		}
	case what == "VIEW" && (!isNumber || err != nil || number > viewMax):
		return fmt.Errorf("%.40q is no view; expected 0 to %d, or N", word, viewMax)
	case what == "COUNT" && (!isNumber || err != nil || number < 1 || number > countMax):
		return fmt.Errorf("%.40q is no count; expected 1 to %d", word, countMax)
	case what == "CLIENT" && (len(word) != 1 || word < "a" || word > clientName(clientsDefault-1)):
		return fmt.Errorf("%.40q is no client; expected a, b, c or d", word)
	case what == "CLIENT":
		p.requested = lists.Unique(append(p.requested, word))
	case what == "REQUEST" && !slices.Contains(p.requested, word):
		return fmt.Errorf("%.40q is no request; name a request by its client, after a move such as "+
			"\"request a 0\"", word)
	}
	return nil
}

// viewMax bounds the timeouts that one move elect can ask for.
const viewMax = 99

func checkKinds(kinds []string) error {
	for _, kind := range kinds {
		if !kindName.MatchString(kind) {
			return fmt.Errorf("%.40q is no kind of message; expected a name such as Prepare", kind)
		}
		if (kind[0] == '-') != (kinds[0][0] == '-') {
			return errors.New("either all kinds have a minus, or none has")
		}
	}
	return nil
}

func (p *parser) checkDamage(words []string) error {
	switch {
	case len(words) == 2 && words[0] == loseDisk:
		return p.checkWord("SET", words[1])
	case len(words) == 3 && (words[0] == loseBody || words[0] == loseTail):
		return p.checkArguments(verbDamage, []string{"SET", "REQUEST"}, words[1:])
	}
	return errors.New("expected damage body SET REQUEST, damage tail SET REQUEST, or damage disk SET")
}

// kinds returns the kinds of message that a move names.
func (m move) kinds() []string {
	at := slices.Index(strings.Fields(forms[m.verb()]), "KINDS")
	if at < 0 {
		return nil
	}
	return lists.Map(m.words[1+at:], func(kind string) string { return strings.TrimPrefix(kind, "-") })
}

// Summary returns the first sentence of the comment with which the scenario begins.
func (s Scenario) Summary() string {
	var words []string
	for line := range strings.Lines(s.Text) {
		comment, isComment := strings.CutPrefix(line, "#")
		if !isComment {
			break
		}
		words = append(words, strings.Fields(comment)...)
	}
	if end := slices.IndexFunc(words, func(w string) bool { return w[len(w)-1] == '.' }); end >= 0 {
		words = words[:end+1]
	}
	return strings.Join(words, " ")
}
