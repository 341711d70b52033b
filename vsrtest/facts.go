package vsrtest

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/judge/states"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
)

// A fact is what a scenario can say about the state of one replica. It names a request by its
// client, because op numbers differ between implementations.

var (
	// statusFacts have no argument, and requestFacts have a request.
	statusFacts  = []string{"leads", Normal, ViewChange, Recovering, "untrusted"}
	requestFacts = []string{"has", "hollow", "knows", "executed", "released"}
)

// fact is the words REPLICA WORD or REPLICA WORD ARGUMENT, with or without a "not" before them.
type fact struct {
	isNegated bool
	words     []string
}

// splitFacts returns the facts between the words "and", or between the words "or".
func splitFacts(words []string) (facts []fact, needsAll bool) {
	facts = []fact{{}}
	for _, word := range words {
		switch last := &facts[len(facts)-1]; {
		case word == "and" || word == "or":
			facts = append(facts, fact{})
		case word == "not" && len(last.words) == 0 && !last.isNegated:
			last.isNegated = true
		default:
			last.words = append(last.words, word)
		}
	}
	return facts, !slices.Contains(words, "or")
}

func (p *parser) checkFacts(words []string) error {
	if slices.Contains(words, "and") && slices.Contains(words, "or") {
		return errors.New(`one move cannot have both "and" and "or"`)
	}
	facts, _ := splitFacts(words)
	for _, f := range facts {
		if len(f.words) < 2 {
			return errors.New(`expected a fact such as "1 leads" or "not 2 has a"`)
		}
		var form []string
		switch word := f.words[1]; {
		case slices.Contains(statusFacts, word):
		case slices.Contains(requestFacts, word):
			form = []string{"REQUEST"}
		case word == "view":
			form = []string{"VIEW"}
		case word == "not":
			return errors.New(`"not" stands before the replica, as in "not 2 has a"`)
		default:
			return fmt.Errorf("unknown fact %.40q, %s", word,
				suggest.Hint(word, slices.Concat(statusFacts, requestFacts, []string{"view"})))
		}
		err := cmp.Or(p.checkWord("REPLICA", f.words[0]),
			p.checkArguments("REPLICA "+f.words[1], form, f.words[2:]))
		if err != nil {
			return err
		}
	}
	return nil
}

// holds reports whether the facts of a move are true.
func (c *cluster) holds(words []string) bool {
	facts, needsAll := splitFacts(words)
	for _, f := range facts {
		if isTrue := c.isTrue(f.words) != f.isNegated; isTrue != needsAll {
			return isTrue
		}
	}
	return needsAll
}

func (c *cluster) isTrue(words []string) bool {
	r := c.replicaOf(words[0])
	switch word := words[1]; word {
	case "leads":
		return c.leads(r)
	case "untrusted":
		return c.states[r].Untrusted
	case "view":
		return c.states[r].View == c.viewOf(words[2])
	case Normal, ViewChange, Recovering:
		return c.states[r].Status == word
	default:
		return c.isTrueOfRequest(r, word, c.latestRequest(words[2]))
	}
}

func (c *cluster) isTrueOfRequest(replica int, word, entry string) bool {
	s := states.State(c.states[replica])
	committed, op := c.checker.Committed(entry), c.opOf(replica, entry)
	switch word {
	case "has": // A checkpoint that covers the request counts too.
		return op > 0 && s.Stores(op) || c.executed(replica, entry)
	case "hollow":
		return op > 0 && !s.Stores(op)
	case "knows":
		return committed > 0 && s.Commit >= committed
	case "released":
		return committed > 0 && min(s.Compacted(), s.LastExecuted()) >= committed
	}
	return c.executed(replica, entry)
}

func (c *cluster) latestRequest(client string) string {
	return Entry(client, c.client(client).number)
}

// opOf returns the op number of an entry in a replica's log, or 0.
func (c *cluster) opOf(replica int, entry string) int {
	s := states.State(c.states[replica])
	if index := slices.Index(s.Log, entry); index >= 0 {
		return s.Compacted() + index + 1
	}
	return 0
}

// replicaOf returns the real replica that a scenario means by a digit.
func (c *cluster) replicaOf(digit string) int { return c.playing(int(digit[0] - '0')) }

// viewOf returns the real view that a scenario means by a word. The view N is the next one in which
// its replica 0 is primary again.
func (c *cluster) viewOf(word string) int {
	if word == "N" {
		return c.origin + len(c.nodes)
	}
	view, _ := strconv.Atoi(word) // The parser has checked it.
	return c.origin + view
}

// describeForScenario is [cluster.describe] for a reader who counts as the scenario does.
func (c *cluster) describeForScenario() string {
	var b strings.Builder
	b.WriteString(c.describe())
	if c.origin != 0 {
		fmt.Fprintf(&b, "\n  the scenario's view 0 is view %d, and its replica 0 is replica %d", c.origin,
			c.playing(0))
	}
	return b.String()
}
