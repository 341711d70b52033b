package members_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/members"
)

func adding(n int, name string) *members.Request {
	return &members.Request{Action: members.ActionAdd, Address: address(n), Name: name}
}

func TestAReaderStaysUntilItIsAddedAsAVoter(t *testing.T) {
	t.Parallel()
	list := must(founders(3).AddReader(address(3)))
	assert.Equal(t, "voter voter voter reader", roles(list))
	assert.False(t, list.Changing())
	assert.Same(t, list, must(list.Promote(3)))
	assert.Same(t, list, must(list.AddReader(address(3))), "a repeated request")
	assert.Equal(t, list, must(members.Decode(list.Encode())))
	assert.Equal(t, "voter voter voter", roles(must(list.Remove(3))))

	replaced := must(must(list.Add(address(4), members.Only(0))).Promote(4)).Retire()
	assert.Equal(t, "voter voter reader voter", roles(replaced))
	assert.False(t, replaced.Changing())

	promoted := must(must(list.Add(address(3), 0)).Promote(3)).Retire()
	assert.Equal(t, "voter voter voter voter", roles(promoted))
	assert.False(t, promoted.NeedsReadersLevel())
}

func TestWhatAReaderCannotDo(t *testing.T) {
	t.Parallel()
	list := must(founders(1).AddReader(address(1)))
	_, err := list.AddReader(address(0))
	require.ErrorContains(t, err, "has the role voter, and cannot become a reader")
	_, err = list.Add(address(2), members.Only(1))
	require.ErrorContains(t, err, "node 1 is a reader, expected a voter")
	_, err = list.Remove(0)
	require.ErrorContains(t, err, "the only voter")
	_, err = founders(members.NodesMax).AddReader(address(9))
	require.ErrorContains(t, err, "7 members, which is the limit")

	list.Epochs[0].Voters = members.Below(2)
	_, err = members.Decode(list.Encode())
	require.ErrorContains(t, err, "no readers")
}

func TestANameIsUniqueAndStays(t *testing.T) {
	t.Parallel()
	unnamed := founders(2)
	list := must(adding(2, "c").Apply(unnamed))
	assert.Same(t, list, must(adding(2, "c").Apply(list)), "a repeated request")
	assert.Same(t, list, must(adding(2, "").Apply(list)))
	assert.Equal(t, "c", must(list.Move(2, address(5))).NameOf(2))

	named := must(adding(0, "a").Apply(list))
	assert.Equal(t, list.Version+1, named.Version)
	assert.Equal(t, "a", named.NameOf(0))
	assert.Empty(t, list.NameOf(0), "a list never changes in place")
	assert.False(t, unnamed.NeedsReadersLevel())

	_, err := adding(3, "c").Apply(list)
	require.ErrorContains(t, err, `node 2 at host2:1 has the name "c"`)
	_, err = adding(2, "d").Apply(list)
	require.ErrorContains(t, err, `cannot get the name "d"`)
	assert.Equal(t, "c", must(adding(3, "c").Apply(must(list.Remove(2)))).At(address(3).Mesh).Name)
}

func TestSplitName(t *testing.T) {
	t.Parallel()
	for text, want := range map[string][2]string{
		"host:1":            {"", "host:1"},
		"a=host:1":          {"a", "host:1"},
		"zürich-1=[::1]:7":  {"zürich-1", "[::1]:7"},
		"10.0.0.1:7=host:1": {"10.0.0.1:7", "host:1"},
	} {
		name, mesh, err := members.SplitName(text)
		require.NoError(t, err)
		assert.Equal(t, want, [2]string{name, mesh})
	}
	for _, text := range []string{
		"=host:1", "a =host:1", "a\x1b[2J=host:1", "\xff=host:1", "\ufeffa=host:1", "a=b=host:1",
		strings.Repeat("a", 129) + "=host:1",
	} {
		_, _, err := members.SplitName(text)
		require.ErrorContains(t, err, "expected NAME=HOST:PORT", "%q", text)
	}
}

func TestSevenOfTheLongestNamesAndAddressesFitIntoAList(t *testing.T) {
	t.Parallel()
	list := founders(members.NodesMax)
	for i := range list.Members {
		m := &list.Members[i]
		m.Name = strings.Repeat("<", 128) // JSON needs six bytes for that character.
		m.Mesh, m.Former = strings.Repeat("h", 260), strings.Repeat("h", 260)
	}
	assert.Less(t, len(list.Encode()), members.BytesMax-2<<10, "the epochs need room too")
}

func TestAClientOfTheBrokerCannotAskForAReaderOrAName(t *testing.T) {
	t.Parallel()
	var r members.Request
	require.NoError(t, json.Unmarshal([]byte(`{"action":"add","reader":true,"name":"a"}`), &r))
	assert.False(t, r.NeedsReadersLevel())
}
