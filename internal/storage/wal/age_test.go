package wal

import (
	"math"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

func TestTheLogForgetsADeletedGroupWithItsLastFile(t *testing.T) {
	t.Parallel()
	l := openSmall(t, smallConfig())
	mustAppend(t, l, testState(0))
	mustAppend(t, l, fillingFile(1))
	require.Len(t, l.states, 1)
	_, err := l.Release(map[wire.GroupID]wire.Op{1: Gone})
	require.NoError(t, err)
	_, err = l.Release(map[wire.GroupID]wire.Op{1: Gone})
	require.NoError(t, err)
	require.Len(t, l.states, 1, "a listed group keeps its reserve")
	_, err = l.Release(nil)
	require.NoError(t, err)
	assert.Empty(t, l.states)
}

func TestTheNumbersOfFilesDoNotWrap(t *testing.T) {
	t.Parallel()
	l := openSmall(t, smallConfig())
	mustAppend(t, l, testState(0))
	l.files[len(l.files)-1].number = math.MaxUint32
	_, err := l.Append(fillingFile(1))
	require.ErrorContains(t, err, "start the node again")
}
