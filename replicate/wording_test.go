package replicate_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/replicate"
)

// textOf returns the text of a string literal, or of a sum with such literals.
func textOf(node ast.Node) string {
	switch n := node.(type) {
	case *ast.BasicLit:
		text, _ := strconv.Unquote(n.Value) // A number has no text.
		return text
	case *ast.BinaryExpr:
		return textOf(n.X) + textOf(n.Y)
	}
	return ""
}

func TestNoMessageSpeaksOfTheServerOrAdvisesErasingWithoutACondition(t *testing.T) {
	t.Parallel()
	const ownFiles = `{{if and .Module .Module.Main (ne .Name "replicate")}}` +
		`{{range .GoFiles}}{{$.Dir}}/{{.}}{{"\n"}}{{end}}{{end}}`
	files, err := exec.CommandContext(t.Context(), "go", "list", "-deps", "-f", ownFiles).Output()
	require.NoError(t, err)
	servers := regexp.MustCompile(`'viewstamp|viewstamp [a-z-]+ --|[ (]--[a-z]|data_dir\W|` +
		`the server |\b(cluster|mesh|listen|storage)\.[a-z]|mesh (address|port)`)
	erases := regexp.MustCompile(`Join with an empty|directory with Join|` +
		`empty (the|this|its) directory|empty it\b`)
	conditions := `only while enough other nodes|if this node has lost its disk|add the node again`
	found := 0
	for name := range strings.Lines(string(files)) {
		file, err := parser.ParseFile(token.NewFileSet(), strings.TrimSpace(name), nil, 0)
		require.NoError(t, err)
		ast.Inspect(file, func(node ast.Node) bool {
			text := textOf(node)
			if servers.MatchString(text) {
				found++
				assert.NotRegexp(t, servers, replicate.Reword(text), name)
			}
			if reworded := replicate.Reword(text); erases.MatchString(reworded) {
				assert.Regexp(t, conditions, reworded, name)
			}
			return text == ""
		})
	}
	assert.Positive(t, found)
}

// awaitLog returns the first line of a node's log that has a text.
func (c *cluster[M]) awaitLog(i int, text string) (line string) {
	c.t.Helper()
	require.Eventually(c.t, func() bool {
		for line = range strings.Lines(c.log.String()) {
			if strings.Contains(line, " node="+strconv.Itoa(i)) && strings.Contains(line, text) {
				return true
			}
		}
		return false
	}, patience, 20*time.Millisecond, "node %d: %s", i, text)
	return line
}

func TestLogOfSwappedPeersNamesTheSetting(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := formatted[*counter](t, 3)
		c.configs[0].Peers = slices.Clone(c.configs[0].Peers)
		slices.Reverse(c.configs[0].Peers[1:])
		c.open(0, newCounter)
		c.open(1, newCounter)
		assert.Contains(t, c.awaitLog(0, "another replica is expected"), "Config.Peers")
	})
}

func TestNodeOnADirectoryOfAnEarlierClusterSuspectsItself(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 3, newCounter)
		meet := func() {
			for i := range c.nodes {
				c.eventually(func() bool { return c.nodes[i].Metrics()["nodes_reachable"] == 3 })
				c.submit(i, "")
			}
		}
		meet()
		c.closeAll()
		earlier := c.configs[0].Dir
		for i := range c.configs {
			c.configs[i].Dir += "-later"
			require.NoError(t, replicate.Format(c.configs[i], replicate.NewCluster))
			c.open(i, newCounter)
		}
		meet()
		require.NoError(t, c.nodes[0].Close())
		c.configs[0].Dir = earlier
		c.open(0, newCounter)
		line := c.awaitLog(0, "a data directory is refused")
		assert.Contains(t, line, "the peer is not of this node's cluster")
		assert.Contains(t, line, "left over from an earlier cluster")
	})
}

func TestLogOfAClusterOfLostDisksNamesTheOrigin(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		c := formatted[*counter](t, 3)
		for i, config := range c.configs {
			require.NoError(t, os.RemoveAll(config.Dir))
			require.NoError(t, replicate.Format(config, replicate.LostDisk))
			c.open(i, newCounter)
		}
		line := c.awaitLog(0, "the group has no primary")
		assert.Contains(t, line, "NewCluster")
		assert.NotContains(t, line, "nodes that are down")
	})
}
