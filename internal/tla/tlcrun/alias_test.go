package tlcrun_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
	"github.com/viewstamp/viewstamp/internal/tla/tlcrun"
)

func TestTheWiderAliasHasEachVariableAndMovesNoLine(t *testing.T) {
	t.Parallel()
	const module = "---- MODULE M ----\nVARIABLES x, y\n(*\n====\n*)\nShown == [z |-> x]\n"
	files := map[string][]byte{"M.tla": []byte(module + "======\nNotes\n====\n")}
	text, err := tlatest.Tools(t).Export(t.Context(), tlc.Job{Files: files, Module: "M"})
	require.NoError(t, err)
	tree, err := sany.Read(text)
	require.NoError(t, err)

	cfg, wide := tlcrun.WidenAlias("ALIAS Shown\nINIT Init", files, tree, "M")
	assert.Equal(t, []string{"viewstamp_alias"}, tlccfg.Parse(cfg).Names(tlccfg.Alias))
	assert.Equal(t, module+"viewstamp_alias == [viewstamp_alias |-> Shown, x |-> x, y |-> y] "+
		"======\nNotes\n====\n", string(wide["M.tla"]))
	cfg, wide = tlcrun.WidenAlias("ALIAS Misspelt", files, tree, "M")
	assert.Equal(t, "ALIAS Misspelt", cfg)
	assert.Equal(t, files, wide)
}

func TestARunKeepsBothItsVariablesAndItsAlias(t *testing.T) {
	t.Parallel()
	step := tlc.TraceStep{Text: "/\\ x = 1\n/\\ viewstamp_alias = [ z |-> 1,\n  x |-> 2 ]"}
	state, _ := tlcrun.Split(step)
	assert.Equal(t, "[x |-> 1]", state.Text)
	shown := tlcrun.AsShown(&tlc.Outcome{Trace: []tlc.TraceStep{step}})
	assert.Equal(t, "/\\ x = 2\n/\\ z = 1\n", shown.Trace[0].Text)
}
