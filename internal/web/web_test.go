package web_test

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/web"
)

func TestEveryLinkHasItsTarget(t *testing.T) {
	t.Parallel()
	root := os.DirFS("../..")
	topics, err := web.References(root)
	require.NoError(t, err)
	require.Greater(t, len(topics), 20)
	for topic, passages := range topics {
		kinds := map[string]bool{}
		for _, p := range passages {
			kinds[p.Kind] = true
			text, err := fs.ReadFile(root, p.Path)
			require.NoError(t, err)
			from := strings.Join(strings.Split(string(text), "\n")[p.Line-1:], "\n")
			assert.True(t, strings.HasPrefix(from, p.Text), "%s:%d", p.Path, p.Line)
			assert.Regexp(t, `(?m)^(## |func \(r \*Replica\) |)`+p.Name+`\b`, p.Text)
			assert.Less(t, len(p.Text), 5000, "%s is one passage", p.Name)
		}
		isOnlyOfCore := len(passages) == 1 && passages[0].Name == topic
		assert.True(t, kinds["TLA+"] && (kinds["Rule"] || isOnlyOfCore), topic)
	}
	named := regexp.MustCompile(`(?m)(?:topic ?[:=]|\?\?|: \[|",) ?"([A-Z]\w+)"[],; ]`).
		FindAllStringSubmatch(web.Inline("frame_facts.js"), -1)
	named = append(named, regexp.MustCompile(`(?m)^  \["(\w+)", "`).
		FindAllStringSubmatch(web.Inline("play.js"), -1)...)
	require.Greater(t, len(named), 15)
	for _, name := range named {
		assert.Contains(t, topics, name[1])
	}
}

func TestTheLinksLeadToCoreUnlessItLacksTheTopic(t *testing.T) {
	t.Parallel()
	topics, err := web.References(os.DirFS("../.."))
	require.NoError(t, err)
	beyondCore := []string{"Network", "PreVote", "PipelineExecute", "StallTruncate", "Assertions"}
	for topic, passages := range topics {
		for _, p := range passages {
			if p.Kind == "TLA+" && !slices.Contains(beyondCore, topic) {
				assert.True(t, strings.HasPrefix(p.Path, "spec/Core"), "%s: %s", topic, p.Path)
			}
		}
	}
}

func TestEveryActionHasASentence(t *testing.T) {
	t.Parallel()
	source, err := os.ReadFile("../../traces/action.go")
	require.NoError(t, err)
	actions := regexp.MustCompile(`(?:Action|Event)\w+ += "(\w+)"`).FindAllSubmatch(source, -1)
	require.Greater(t, len(actions), 20)
	for _, action := range actions {
		assert.Contains(t, web.Inline("sentences.js"), " "+string(action[1])+":")
	}
}

func TestALinkWithoutATargetIsAnError(t *testing.T) {
	t.Parallel()
	_, err := web.References(fstest.MapFS{"spec/actions.md": {
		Data: []byte("| step | VRR |\n| a step | 4.1 | R99 | `A` | `A` | - | `A` | - |\n"),
	}})
	assert.ErrorContains(t, err, "A links to R99, which is not in docs/internals/rules.md")
}

func TestEveryRefusalHasWords(t *testing.T) {
	t.Parallel()
	for _, reason := range vsr.Refusals() {
		assert.Contains(t, web.Inline("sentences.js"), "\n  "+reason.String()+`: "`)
	}
}
