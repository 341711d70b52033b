package members_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/members"
)

func listWith(version uint64, id, origin string) *members.List {
	list := members.Founders("c", []members.Address{{Mesh: "a:1"}})
	list.Version = version
	return list.WithFounding(members.Founding{ID: strings.Repeat(id, 32), Origin: origin})
}

func TestListsOfOneClusterAreOrderedAndOthersContradict(t *testing.T) {
	t.Parallel()
	history := []*members.List{
		listWith(0, "", ""), listWith(2, "", ""), listWith(2, "a", ""), listWith(3, "a", ""),
	}
	for i, a := range history {
		for j, b := range history {
			assert.Equal(t, i > j, a.Supersedes(b), "%d and %d", i, j)
			assert.False(t, a.Contradicts(b), "%d and %d", i, j)
		}
	}
	for name, pair := range map[string][2]*members.List{
		"two identities":             {listWith(2, "a", ""), listWith(3, "b", "")},
		"a later list without one":   {listWith(2, "a", ""), listWith(3, "", "")},
		"two backups":                {listWith(0, "", "x"), listWith(0, "", "y")},
		"a backup and its old nodes": {listWith(0, "", "x"), listWith(0, "a", "")},
	} {
		assert.True(t, pair[0].Contradicts(pair[1]), name)
		assert.True(t, pair[1].Contradicts(pair[0]), name)
	}
	assert.False(t, listWith(0, "a", "x").Contradicts(listWith(0, "", "")), "a replaced disk")
}

func TestAChangeThatWasProposedBeforeTheFoundingKeepsIt(t *testing.T) {
	t.Parallel()
	executed, proposed := listWith(2, "a", ""), listWith(3, "", "")
	require.True(t, proposed.Succeed(executed, 0))
	assert.Equal(t, executed.Founding, proposed.Founding)
}

func TestAnIdentityMustBeHexadecimal(t *testing.T) {
	t.Parallel()
	_, err := members.Decode(listWith(0, "\n", "").Encode())
	require.ErrorContains(t, err, "expected 32 hexadecimal digits")
}
