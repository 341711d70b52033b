package tlccfg

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const sample = `\* PROPERTY Not
CONSTANTS N = 3  Procs = {p1,
    p2} (* VIEW (* nested *) INVARIANT Hidden *)
  Bugs = {} Names = {"INIT x"} Mode = "a" Lazy = FALSE Nil = Nil
  Seq <- [Other] Bounded  Low = -1
PROPERTY Live
  Again
INVARIANT TypeOK PROPERTIES Third
CHECK_DEADLOCK TRUE`

func TestCommentsAndStringsHideKeywords(t *testing.T) {
	t.Parallel()
	c := Parse(sample)
	assert.Equal(t, []string{"Live", "Again", "TypeOK", "Third"}, c.Checked())
	assert.Equal(t, []string{"Live", "Again", "Third"}, c.Names(Property))
	assert.Equal(t, 6, c.Sections[1].Line)
	assert.True(t, c.ChecksDeadlock())
	assert.Empty(t, Parse("INVARIANT\nCHECK_DEADLOCK FALSE (* PROPERTY P").Checked())
}

func TestOnlyKeepsTheNamedPropertiesOnTheirLines(t *testing.T) {
	t.Parallel()
	c := Parse(sample).Only("Again")
	assert.Equal(t, []string{"Again"}, c.Checked())
	assert.Equal(t, []string{"FALSE"}, c.Names("CHECK_DEADLOCK"))
	assert.Equal(t, "  Again", strings.Split(c.String(), "\n")[6])
	assert.Len(t, c.Constants(), 9)
}

func TestSetChangesOneValueAndNothingElse(t *testing.T) {
	t.Parallel()
	before := Parse(sample)
	for assignment, want := range map[string]string{
		"N=4": "4", "Procs=a,b,c": "{a,b,c}", "Procs={a}": "{a}", "Procs=": "{}", "Low=-2": "-2",
		"Bugs=x,y": `{"x","y"}`, "Bugs=1,2": "{1,2}", `Names={"a",1}`: `{"a","1"}`, "Mode=b c": `"b c"`,
		"Lazy=true": "TRUE", "Nil=0": "0", "Seq={{1},{}}": "{{1},{}}",
	} {
		name, value, _ := strings.Cut(assignment, "=")
		after, err := before.Set(name, value)
		require.NoError(t, err, assignment)
		require.Len(t, after.Constants(), len(before.Constants()), assignment)
		for i, k := range after.Constants() {
			expected := before.Constants()[i].Value
			if k.Name == name {
				expected = want
			}
			assert.Equal(t, expected, k.Value, assignment)
		}
		assert.Equal(t, before.Sections[1].Line, after.Sections[1].Line, assignment)
	}
	for _, assignment := range []string{
		"N=x", "Lazy=1", "Nil=", "Nil=a b", "Nil=a INVARIANT", "Procs={a", "Nil=1+1", "Missing=1",
	} {
		name, value, _ := strings.Cut(assignment, "=")
		_, err := before.Set(name, value)
		assert.Error(t, err, assignment)
	}
}

func TestAGoalIsAnExactCommentAloneOnItsLine(t *testing.T) {
	t.Parallel()
	config := Parse("\\* REACH A\n  \\* REACH B \r\n\\* REACH A\nINIT I \\* REACH C\n\\* reach D\n" +
		"\\* REACH E soon\n(*\n\\* REACH F\n*)\n")
	assert.Equal(t, []string{"A", "B"}, config.Goals())
}
