package tlccfg

import (
	"regexp"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// One rule reads each comment that expects the violation of a named property. The comment has one
// name and a word of failure, and its other words only describe the property.

var (
	failureWords    = strings.Fields("fail fails violation violated violates")
	describingWords = strings.Fields(
		"invariant property properties action temporal liveness is were of")

	// claimStart captures the first word of a comment, and a colon after it.
	claimStart = regexp.MustCompile(`(?i)^\\\*\s*(expect(?:ed)?)\b\s*(:?)`)
	claimWord  = regexp.MustCompile(`[\pL\pN_]+`)
	heading    = regexp.MustCompile(`[\pL\pN_]+:`)
)

// claim is a line comment that begins with "expect" or "expected". It is zero for any other.
type claim struct {
	// words has those after the first, without the remarks in parentheses.
	words []string
	// headings has the words that end with a colon.
	headings []string
	// impliesFailure says that the comment needs no word of failure.
	impliesFailure bool
	// isExact marks the form "EXPECT Name", whose one word is a name whatever it means in English.
	isExact bool
}

func claimOf(comment string) claim {
	start := claimStart.FindStringSubmatch(comment)
	if start == nil {
		return claim{}
	}
	rest := comment[len(start[0]):]
	words, hasRemark := claimWord.FindAllString(withoutRemarks(rest), -1), strings.Contains(rest, "(")
	isInCapitals, hasColon := start[1] == "EXPECT", strings.EqualFold(start[1]+start[2], "expect:")
	return claim{
		words: words, impliesFailure: (isInCapitals || hasColon) && !hasRemark,
		isExact:  isInCapitals && len(words) == 1 && !hasRemark,
		headings: heading.FindAllString(withoutRemarks(rest), -1),
	}
}

// withoutRemarks blanks what stands in parentheses. A remark may go on in the next line.
func withoutRemarks(text string) string {
	depth := 0
	return strings.Map(func(r rune) rune {
		switch {
		case r == '(':
			depth++
		case r == ')':
			depth = max(depth-1, 0)
		case depth == 0:
			return r
		}
		return ' '
	}, text)
}

func isFailure(word string) bool { return slices.Contains(failureWords, strings.ToLower(word)) }

func (c claim) hasFailure() bool { return slices.ContainsFunc(c.words, isFailure) }

func (c claim) followsFailure(name string) bool {
	return slices.ContainsFunc(c.words[:slices.Index(c.words, name)], isFailure)
}

// mayBeProse reports whether a word is written as in "Expected violation: none", or as in the
// heading "Expected violation Candidates:".
func (c claim) mayBeProse(word string) bool {
	return word == strings.ToLower(word) || slices.Contains(c.headings, word+":")
}

func (c claim) has(word string) bool {
	return slices.ContainsFunc(c.words, func(w string) bool { return strings.EqualFold(w, word) })
}

// names returns the words that are no part of the rule. Without one, a describing word may be the
// name, because specs often call a property Invariant or Liveness.
func (c claim) names(checked []string, definitions func() []string) []string {
	words := lists.Filter(c.words, func(word string) bool { return !isFailure(word) })
	names := lists.Filter(words, func(word string) bool {
		return !slices.Contains(describingWords, strings.ToLower(word))
	})
	if len(names) > 0 {
		return names
	}
	for _, word := range slices.Backward(c.words) {
		if slices.Contains(checked, word) {
			return []string{word}
		}
	}
	if len(words) != 1 || c.has("temporal") {
		return nil
	}
	// In "violation Invariant", only the capital tells a name from a word of the rule.
	isLikeName := !slices.Contains(describingWords, words[0]) && !c.has("liveness")
	if isLikeName && c.followsFailure(words[0]) || slices.Contains(definitions(), words[0]) {
		return words
	}
	return nil
}
