package scaffold

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

type colour uint8

func TestNamesStartAtOne(t *testing.T) {
	t.Parallel()
	names := Names[colour]{"", "red", "blue"}
	assert.Equal(t, []colour{1, 2}, names.All())
	assert.Equal(t, []string{"colour(0)", "blue", "colour(3)"},
		[]string{names.Of(0), names.Of(2), names.Of(3)})
}

func TestAMutantWithoutASwitchPanics(t *testing.T) {
	t.Parallel()
	type switches struct{ PrepareOKOnce, Other bool }
	assert.Equal(t, switches{PrepareOKOnce: true}, Switches[switches]([]string{"prepare_ok_once"}))
	assert.Panics(t, func() { Switches[switches]([]string{"typo"}) })
}
