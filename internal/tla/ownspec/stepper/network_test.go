package stepper_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
)

func TestTheSentMessagesAreThoseThatAStepAdds(t *testing.T) {
	t.Parallel()
	spec := tlatest.Start(t, stepper.Source{Path: "testdata/Networks.tla"})
	initial, err := spec.Initial(stepper.Query{})
	require.NoError(t, err)
	from := initial.Steps[0].To
	next, err := spec.Steps(from, stepper.Query{})
	require.NoError(t, err)
	compare := func(variable, sent string) (bool, error) {
		messages, _, err := steplog.Decode([]byte(sent))
		require.NoError(t, err)
		fits, _, err := spec.CompareSent(stepper.Sending{
			Variable: variable, Initial: from, From: from, To: next.Steps[0].To, Messages: messages,
		})
		return fits, err
	}
	const a, b = `{"kind":"a","n":0}`, `{"kind":"b","n":0}`
	for variable, answers := range map[string]struct{ right, wrong []string }{
		"set": {
			[]string{`[` + b + `]`, `[` + a + `,` + b + `,` + b + `]`, `[{"kind":"b","n":null}]`},
			[]string{`null`, `[` + a + `]`, `[{"kind":"b"}]`, `[` + b + `,"c"]`, b, `7`},
		},
		"bag": {
			[]string{`[` + b + `,` + a + `,` + b + `]`},
			[]string{`[` + a + `,` + b + `]`, `[` + a + `,` + a + `,` + b + `]`, `[]`},
		},
		"numberBag":   {[]string{`[2,2]`}, []string{`[2]`, `[1,2]`}},
		"queue":       {[]string{`[3,1]`}, []string{`[1,3]`, `[3]`, `[2,3,1]`}},
		"builtQueue":  {[]string{`[6]`}, []string{`[2,2,2,2,2,2]`, `null`}},
		"firstBag":    {[]string{`[1,1]`}, []string{`[2]`}},
		"tupleQueue":  {[]string{`[["b",2]]`}, []string{`[[],["b",2]]`, `null`}},
		"idle":        {[]string{`null`, `[]`, `{}`}, []string{`[1]`}},
		"numberLinks": {[]string{`{"2":["a"]}`, `[[],["a"]]`}, []string{`{"1":["a"]}`, `["a"]`, `null`}},
		"tupleLinks": {
			[]string{`{"2":[2]}`, `[[],[2]]`}, []string{`null`, `[[2]]`, `[2]`, `{"1":[2]}`},
		},
		"busyLinks":    {[]string{`{"1":[3]}`, `[[3],[]]`}, []string{`null`, `{"1":[1,3]}`}},
		"drainedLinks": {[]string{`null`, `{}`, `[[],[]]`}, []string{`{"2":[2]}`, `[[],[2]]`}},
		"tupleSets":    {[]string{`{"2":[3]}`, `{"1":[1],"2":[3]}`}, []string{`null`, `{"1":[3]}`}},
		"tupleGrid": {
			[]string{`{"2":{"1":[2]}}`, `[[[],[]],[[2],[]]]`}, []string{`null`, `{"1":{"2":[2]}}`},
		},
		"token": {[]string{`[["b",2]]`}, []string{`null`, `[["a",1]]`}},
		"nestedLinks": {
			[]string{`{"p":{"q":["a"]}}`, `{"p":{"q":["a"],"p":[]},"q":null,"r":[]}`},
			[]string{`{"q":{"p":["a"]}}`, `{"p":{"q":["a"]},"r":["a"]}`, `{"p":["a"]}`},
		},
		"newLinks": {
			[]string{`{"#map":[[["p","q"],["a"]]]}`},
			[]string{`{"#map":[[["q","p"],["a"]]]}`, `null`},
		},
	} {
		for want, texts := range map[bool][]string{true: answers.right, false: answers.wrong} {
			for _, sent := range texts {
				fits, err := compare(variable, sent)
				require.NoError(t, err)
				assert.Equal(t, want, fits, "%s: %s", variable, sent)
			}
		}
	}
	_, err = compare("count", `[]`)
	assert.ErrorContains(t, err, "count is 1, expected a set, a bag or a sequence")
}
