package export_test

import (
	"bytes"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/judge/export"
	"github.com/viewstamp/viewstamp/traces"
)

func pageOf(t *testing.T, trace *traces.Trace) string {
	t.Helper()
	var out bytes.Buffer
	require.NoError(t, export.WriteHTML(&out, trace))
	return out.String()
}

func TestThePageNeedsNothingElse(t *testing.T) {
	t.Parallel()
	for name, trace := range samples(t) {
		page := pageOf(t, trace)
		assert.Contains(t, page, "default-src 'none'", name)
		for _, address := range regexp.MustCompile(`\w+://[^"' ]+`).FindAllString(page, -1) {
			assert.Equal(t, "http://www.w3.org/2000/svg", address, "the name of SVG loads nothing")
		}
		assert.NotRegexp(t, `(?i)<(link|img|iframe)|\b(src|href)=|@import|url\((?:[^#]|$)`,
			strings.Replace(page, "src=x", "", 1))
		assert.Equal(t, 2, strings.Count(page, "</script>"), "no text ends a script")
		assert.NotRegexp(t, `\{\{\w+\}\}|(?m)^(import|export) `, page)
	}
}
