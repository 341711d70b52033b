package sany_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
)

func TestAStringKeepsItsControlCharacters(t *testing.T) {
	t.Parallel()
	tree, err := sany.Read([]byte(`<modules><context><entry><UID>1</UID><StringNode>` +
		`<StringValue>a&#12;&#27;&#13;&#32;&amp;#12;</StringValue>` +
		`</StringNode></entry></context></modules>`))
	require.NoError(t, err)
	assert.Equal(t, "a\f\x1b\r &#12;", tree.Entry("1").Find("StringValue").Text)
}
