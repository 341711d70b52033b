package linearizability

import (
	"bytes"
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/judge/histgen"
)

func mustDraw(t *testing.T, h *History, report Report) string {
	t.Helper()
	var page bytes.Buffer
	require.NoError(t, WriteHTML(&page, h, report))
	assert.LessOrEqual(t, page.Len(), PictureBytesMax)
	requireLabel(t, page.String(), "<html")
	return page.String()
}

// requireLabel does not print the page when it fails.
func requireLabel(t *testing.T, page, label string) {
	t.Helper()
	if !strings.Contains(page, label) {
		t.Fatalf("the page lacks %s", label)
	}
}

func TestPictureOfAViolationShowsTheConflict(t *testing.T) {
	t.Parallel()
	h := registerHistory().during(0, 1, write("a")).during(2, 3, write("b")).
		during(4, 5, read("a")).from(6, write("c")).during(7, 8, read("c")).history
	for i := range h.Operations {
		h.Operations[i].Client += 1_000_000
	}
	report := mustCheck(t, &h, CheckOptions{})
	page := mustDraw(t, &h, report)
	for _, label := range []string{
		`write(&#34;b&#34;)`, `read() -&gt; &#34;a&#34;`, `write(&#34;c&#34;) -&gt; ?`,
		`<div class="name">client 1000002</div>`, "[4, 5] step", "[6, ...] step",
		"<h1>This history is not linearizable</h1>",
		"had returned earlier</p>", "smallest witness, 3 operations", "operations 1 to 5 of 5",
	} {
		requireLabel(t, page, label)
	}
	assert.Equal(t, 2, strings.Count(page, `"box focus"`), "once in each chart")
	assert.Equal(t, 2, strings.Count(page, `"arrow before"`))
	assert.Equal(t, 2, strings.Count(page, `"box witness passed"`))
	_, list, _ := strings.Cut(page, "<details open>")
	list, _, _ = strings.Cut(list, "</details>")
	assert.Contains(t, list, "time [2, 3] step; #2; state after it: &#34;b&#34;")
	assert.Equal(t, 1, strings.Count(list, "cannot be ordered"))
}

func TestPictureShowsTheNemesisAndNamedProcesses(t *testing.T) {
	t.Parallel()
	var page bytes.Buffer
	require.NoError(t, checkText(t, `:nemesis :info :start-partition [:isolated "n1"]
		"a" :invoke :read nil
		"a" :ok :read 1`, LoadOptions{}, CheckOptions{}).WriteHTML(&page))
	for _, label := range []string{":start-partition [:isolated", "process &#34;a&#34;", "line 2 to"} {
		requireLabel(t, page.String(), label)
	}
}

func TestPictureOfALinearizableHistoryShowsItsOrder(t *testing.T) {
	t.Parallel()
	h := kvHistory().during(0, 1, put("a")).during(2, 9, appended("b")).
		during(3, 8, get("ab")).history
	page := mustDraw(t, &h, mustCheck(t, &h, CheckOptions{}))
	requireLabel(t, page, `state after it: &#34;ab&#34;`)
	requireLabel(t, page, "id 0 #3")
	assert.NotContains(t, page, `box focus`)
}

// Values come from whoever was tested, and the page is opened in a browser.
func TestValuesCannotWriteIntoThePage(t *testing.T) {
	t.Parallel()
	const script = "<script>alert(1)</script>"
	h := registerHistory().during(0, 1, write(script)).during(2, 3, read(script)).history
	page := mustDraw(t, &h, mustCheck(t, &h, CheckOptions{}))
	assert.NotContains(t, page, "<script>alert")
	requireLabel(t, page, `&lt;script&gt;`)
}

func TestPicturesOfLargeHistoriesStaySmall(t *testing.T) {
	t.Parallel()
	drawn := func(page string) int { return strings.Count(page, `<div class="box`) }
	options := histgen.Options{
		Seed: 2, Model: Register, Operations: 10_000, Clients: 8, Keys: 4, UnknownShare: 0.02,
		Plant: histgen.PlantNone,
	}
	t.Run("of a linearizable one the beginning is drawn", func(t *testing.T) {
		t.Parallel()
		h := mustGenerate(t, options)
		page := mustDraw(t, h, mustCheck(t, h, CheckOptions{}))
		assert.Equal(t, pictureOperationsMax, drawn(page))
	})
	t.Run("of a violation the witness and its surroundings are drawn", func(t *testing.T) {
		t.Parallel()
		planted := options
		planted.Plant = histgen.PlantStaleRead
		h := mustGenerate(t, planted)
		page := mustDraw(t, h, mustCheck(t, h, CheckOptions{}))
		assert.Equal(t, 3+pictureOperationsMax, drawn(page))
	})
	t.Run("... and without a witness the place where no order goes on", func(t *testing.T) {
		t.Parallel()
		planted := options
		planted.Plant = histgen.PlantPhantomValue
		h := mustGenerate(t, planted)
		page := mustDraw(t, h, mustCheck(t, h, CheckOptions{SkipWitness: true}))
		requireLabel(t, page, "phantom")
		assert.Equal(t, pictureOperationsMax, drawn(page))
	})
	t.Run("of an undecided one the place where it stopped is drawn", func(t *testing.T) {
		t.Parallel()
		h := mustGenerate(t, options)
		report := mustCheck(t, h, CheckOptions{StepsMax: 2_000})
		require.Equal(t, Undecided, report.Verdict)
		require.Greater(t, report.Partitions[0].Linearized, pictureOperationsMax)
		page := mustDraw(t, h, report)
		requireLabel(t, page, "undecided (out of steps)")
		header, _, _ := strings.Cut(page, "</header>")
		assert.Regexp(t, `operation at which the search stopped: \w`, header)
		assert.Zero(t, strings.Count(page, "cannot be"), "an undecided page blames no operation")
		assert.Equal(t, pictureOperationsMax, drawn(page))
	})
}

func TestPictureListsTheWitnessOfAModelWithoutStates(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("testdata/verdicts/unique-ids-duplicate.edn")
	require.NoError(t, err)
	var page bytes.Buffer
	require.NoError(t, checkText(t, string(text), LoadOptions{}, CheckOptions{}).WriteHTML(&page))
	requireLabel(t, page.String(), "<details open>")
	assert.NotContains(t, page.String(), "state after it")
}

func TestPictureOfNothingSaysSo(t *testing.T) {
	t.Parallel()
	h := registerHistory().history
	page := mustDraw(t, &h, mustCheck(t, &h, CheckOptions{}))
	requireLabel(t, page, "0 operations: 0 ok")
}

type brokenWriter struct{}

var errBroken = errors.New("broken")

func (brokenWriter) Write([]byte) (int, error) { return 0, errBroken }

func TestFailingDestinationsAreReported(t *testing.T) {
	t.Parallel()
	h := registerHistory().during(0, 1, write("a")).history
	require.ErrorIs(t, WriteHTML(brokenWriter{}, &h, mustCheck(t, &h, CheckOptions{})), errBroken)
	require.ErrorIs(t, WriteHistory(brokenWriter{}, &h), errBroken)
}
