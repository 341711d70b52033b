package checkcmd

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/spec"
)

func TestAChangedModuleIsNamedOnce(t *testing.T) {
	t.Parallel()
	var text strings.Builder
	writeChanges(&text, []spec.Changed{{Module: "Reads", Golden: []string{"reads-a", "reads-b"}}})
	require.True(t, strings.HasPrefix(text.String(),
		"viewstamp: module Reads changed since its golden files "), text.String())
	require.Contains(t, text.String(), "'viewstamp check --graphs --cfg reads-a'")
	require.Equal(t, 1, strings.Count(text.String(), "\n"))
}
