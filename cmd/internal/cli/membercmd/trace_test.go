//go:build linux

package membercmd_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/tracecmd"
	"github.com/viewstamp/viewstamp/traces"
)

func TestNodesRecordAcrossChangesOfMembers(t *testing.T) {
	t.Parallel()
	c, tool := newCluster(t), clitest.With(tracecmd.Command)
	var files []string
	record := func(p *process, identity string) {
		files = append(files, p.dir+".jsonl")
		p.identity = identity + fmt.Sprintf("[trace]\nfile = %q\n", p.dir+".jsonl")
		c.start(p)
	}
	node := c.newProcess()
	c.formatAs(0, 1, node.dir)
	record(node, fmt.Sprintf("name = %q\nreplica = 0\n[[replicas]]\nmesh = %q\nclient = %q\n",
		c.name, node.Mesh, node.Client))
	c.must("client", "stream", "create", "first")

	free := c.freeAddresses(1)
	c.must("member", "address", "0", "--mesh", free[0])
	c.must("member", "address", "0", "--mesh", node.Mesh)
	node.Kill()
	tool.Expect(t, "trace conform "+files[0], 0, "PASSED")
	c.start(node)

	// The second new node joins after epoch 0 is retired.
	for i := range 2 {
		old := node
		number := c.number(old)
		node = c.newProcess()
		record(node, fmt.Sprintf("address = %q\njoin = %q\n", node.Mesh, old.Mesh))
		c.must("member", "replace", number, "--mesh", node.Mesh, "--client", node.Client)
		require.Zero(t, old.Wait())
		c.forget(old)
		node.Kill()
		c.start(node)
		c.must("client", "stream", "create", fmt.Sprint("later", i))
	}
	last := c.number(node)
	node.Kill()

	merged := filepath.Join(c.home, "merged.jsonl")
	tool.Expect(t, "trace merge --out "+merged+" "+strings.Join(files, " "), 0, "of 3 traces")
	tool.Expect(t, "trace conform "+merged, 0, "Core.tla allows every step")
	tool.Expect(t, "trace show --replica 1 "+merged, 0, "epoch=1 voters={1} primary=1")
	tool.Expect(t, "trace show "+merged, 0, fmt.Sprintf("epoch=2 voters={%s} primary=%[1]s", last))
	tool.Expect(t, "trace export --to mermaid "+merged, 0, "g0r1->>g0r"+last)
	for _, format := range []string{"itf", "shiviz", "perfetto"} {
		tool.Expect(t, "trace export --to "+format+" "+merged, 0, "voters")
	}

	// The negative control: the last node executes another first op than the founder did.
	bad, err := traces.ReadFile(t.Context(), merged)
	require.NoError(t, err)
	assert.Equal(t, 1, bad.Header.Replicas)
	for i, e := range bad.Events {
		if e.Action == traces.ActionWalkExecute && e.Epoch != nil && e.Epoch.Number == 2 {
			bad.Events[i].Args.Op = 1
		}
	}
	require.NoError(t, traces.WriteFile(merged, bad))
	tool.Expect(t, "trace conform "+merged, 1, "op want")
}
