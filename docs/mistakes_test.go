package docs

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// blamedMessage has the end of a message that the drawing of each mistake must highlight. It is
// empty for a stall, which loses no op.
var blamedMessage = map[string]string{
	"core_install_truncates":       "Checkpoint op=1@0",
	"core_longest_log":             "DoViewChange view=2 log_view=0 log=[1@0 2@0]",
	"core_nack_faulty":             "nacked={1@0} faulty={1@0}",
	"core_no_nonce":                "StartView view=1 log=[]",
	"core_start_hollow":            "StartView view=1 log=[1@0]",
	"core_truncate_to_frontier":    "DoViewChange view=1 log_view=0 log=[]",
	"core_untrusted_counts":        "DoViewChange view=1 log_view=0 log=[]",
	"core_untrusted_nacks":         "DoViewChange view=1 log_view=0 log=[] untrusted",
	"core_vote_without_seal":       "DoViewChange view=1 log_view=0 log=[]",
	"core_walk_by_op_not_checksum": "StartView view=1 log=[1@1]",
	"core_wiped_any_view":          "StartView view=0 log=[1@0]",
	"core_wiped_votes":             "StartViewChange view=1",
	"narrow_repair":                "",
	"stall_is_pipeline":            "DoViewChange view=1 log_view=0 log=[]",
	"stall_truncates":              "StartView view=2 log=[]",
	"volatile_view":                "StartView view=1 log=[]",
}

// The three pages about the protocol promise a drawn run for each mistake that they name. The
// drawing marks the step that fails, and the message to blame.
func TestEachMistakeOnTheProtocolPagesIsDrawn(t *testing.T) {
	t.Parallel()
	mutant := regexp.MustCompile(`--bug (\w+)`)
	failure := regexp.MustCompile(`"step":[1-9]\d*,"title":"\w+ does not hold"`)
	for _, page := range []string{"commit-walk.md", "view-change.md", "recovery.md"} {
		text := read(t, "vsr/"+page)
		_, mistakes, found := strings.Cut(text, "\n## Mistakes\n")
		require.True(t, found, "%s has no section Mistakes", page)
		for _, section := range strings.Split(mistakes, "\n### ")[1:] {
			assert.Regexp(t, mutant, section, "%s: a mistake names no mutant", page)
		}
		for _, match := range mutant.FindAllStringSubmatch(text, -1) {
			t.Run(match[1], func(t *testing.T) {
				t.Parallel()
				drawing := filepath.Join(t.TempDir(), "run.html")
				viewstamp(t, "check", "--bug", match[1], "--html", drawing)
				drawn := read(t, drawing)
				assert.True(t, failure.MatchString(drawn), "the drawing marks no step")
				message, listed := blamedMessage[match[1]]
				require.True(t, listed, "add the mutant to blamedMessage")
				if message != "" {
					isBlamed := strings.Contains(drawn, message+`",true]`)
					assert.True(t, isBlamed, "the drawing does not blame %s", message)
				}
			})
		}
	}
}
