package tlc

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTLCWritesItsCountsAlikeInEveryLocale(t *testing.T) {
	tools := realTools(t)
	t.Setenv("JAVA_TOOL_OPTIONS", "-Duser.language=de -Duser.country=DE")
	const module = "---- MODULE M ----\nEXTENDS Naturals\nVARIABLE x\nInit == x \\in 1..1234\n" +
		"Next == x' = x\n===="
	outcome, err := tools.Check(t.Context(), Job{
		Files: map[string][]byte{"M.tla": []byte(module)}, Module: "M", Config: "INIT Init NEXT Next",
		Short: true,
	})
	require.NoError(t, err)
	require.Contains(t, outcome.Output, "1,234 distinct states found")
}
