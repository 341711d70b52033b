package planted

import (
	"bytes"
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"hash/fnv"
	"html"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	lin "github.com/viewstamp/viewstamp/linearizability"
)

const stepsMax = 300_000

// check checks operations as a user would: from a file, or with the caller's own model.
func (w world) check(t *testing.T, ops []lin.Operation, options lin.CheckOptions) *lin.Result {
	t.Helper()
	ctx := t.Context()
	options.StepsMax, options.Workers = cmp.Or(options.StepsMax, stepsMax), 1
	options.PendingOptional = true
	var source *lin.Source
	var err error
	if w.model == "" {
		given := make([]porcupine.Operation, len(ops))
		for i := range ops {
			o := &ops[i]
			given[i] = porcupine.Operation{ClientId: o.Client, Input: o, Call: o.Call, Return: o.Return}
			if o.Open {
				given[i].Return = math.MaxInt64
			}
		}
		source, err = lin.NewSource(w.porcupineModel(), given)
	} else {
		var file bytes.Buffer
		h := &lin.History{Model: w.model, Unit: lin.Steps, Operations: slices.Clone(ops)}
		require.NoError(t, lin.WriteHistory(&file, h))
		source, err = lin.LoadFrom(ctx, &file, "h.jsonl", lin.LoadOptions{})
	}
	require.NoError(t, err)
	result, err := source.Check(ctx, options)
	require.NoError(t, err)
	return result
}

// verdict is the checker's verdict alone.
func (w world) verdict(t *testing.T, ops []lin.Operation) lin.Verdict {
	t.Helper()
	options := lin.CheckOptions{SkipWitness: true, StepsMax: stepsMax, Workers: 1}
	if w.model == "" {
		return w.check(t, ops, options).Verdict
	}
	h := &lin.History{Model: w.model, Unit: lin.Steps, Operations: ops}
	report, err := lin.Check(t.Context(), h, options)
	require.NoError(t, err)
	return report.Verdict
}

// upTo returns the history as it was known at a time.
func (w world) upTo(ops []lin.Operation, moment int64) (known []lin.Operation) {
	for _, o := range ops {
		switch {
		case !o.Open && o.Return <= moment:
			known = append(known, o)
		case o.Call > moment || slices.Contains(w.reads, o.Kind):
		case w.model != "" && isRefusal(o):
			// It turns out to have had no effect, so it cannot explain an earlier result.
		case w.model == "": // The checker cannot take the result from a caller's operation.
			o.Return = math.MaxInt64
			known = append(known, o)
		default:
			known = append(known, pending(o))
		}
	}
	return known
}

// isRefusal reports whether the result of a write says that it has had no effect.
func isRefusal(o lin.Operation) bool {
	isConditional := o.Kind == lin.CAS || o.Kind == lin.DeleteOffset || o.Kind == lin.Delete ||
		o.Kind == lin.Put && o.Input.Number.Present
	isDuplicate := o.Kind == lin.Create && !o.Output.Number.Present
	return !o.Open && (isConditional && !o.Output.OK || isDuplicate)
}

var (
	place        = regexp.MustCompile(`\((line|id) (\d+)\)`)
	headlineOf   = regexp.MustCompile(`<p class="explanation">(.*)</p>`)
	redOf        = regexp.MustCompile(`(?s)<li class="focus[^>]*>.*?<p>(line|id) (\d+)`)
	registerHeld = regexp.MustCompile(`the (?:register|key) held(, for example,)? ([^;]*)`)
	wouldFit     = regexp.MustCompile(`would fit if (.*) had taken effect (before|after) (.*), but`)
)

// judgement collects the marks of one report. Those in capitals are faults.
type judgement struct {
	world
	planted
	t      *testing.T
	result *lin.Result
	// first is the operation that the report blames.
	first lin.Operation
	marks []string
}

func (w world) judge(t *testing.T, p planted, r *lin.Result) []string {
	t.Helper()
	j := &judgement{world: w, planted: p, t: t, result: r, first: p.operations[r.Witness.First.ID]}
	j.mark("reports", true)
	j.judgeNames()
	j.judgeFirst()
	j.judgePair()
	j.judgeExpected()
	j.judgeOtherForms()
	return j.marks
}

func (j *judgement) mark(name string, is bool) {
	if is && !slices.Contains(j.marks, name) {
		j.marks = append(j.marks, name)
	}
}

// find returns the operation at a place such as "line 3" or "id 2".
func (j *judgement) find(kind, number string) lin.Operation {
	n, _ := strconv.Atoi(number)
	if kind == "line" {
		all := j.result.Source.History.Operations
		n = int(all[slices.IndexFunc(all, func(o lin.Operation) bool { return int(o.Line) == n })].ID)
	}
	return j.operations[n]
}

func (j *judgement) isCulprit(o lin.Operation) bool {
	return slices.Contains(j.culprits, int(o.ID))
}

func has(operations []lin.Operation, id uint64) bool {
	return slices.ContainsFunc(operations, func(o lin.Operation) bool { return o.ID == id })
}

func (j *judgement) passesUpTo(operations []lin.Operation, moment int64) lin.Verdict {
	return j.verdict(j.t, j.upTo(operations, moment))
}

func (j *judgement) judgeNames() {
	var named []lin.Operation
	w := j.result.Witness
	for _, m := range place.FindAllStringSubmatch(j.result.Explanation(), -1) {
		o := j.find(m[1], m[2])
		named = append(named, o)
		j.mark("NOT IN WITNESS", !has(w.Operations, o.ID) || w.Short != nil && !has(w.Short, o.ID))
	}
	j.mark("names planted", slices.ContainsFunc(named, j.isCulprit))
	j.mark("INNOCENT", len(named) == 0 || named[0].ID != j.first.ID)
	j.mark("witness over 10", len(w.Operations) > 10 && (w.Short == nil || len(w.Short) > 10))
}

func (j *judgement) judgeFirst() {
	if j.model == lin.Kafka { // A lost record shows only in the whole history.
		return
	}
	j.mark("WRONG FIRST", j.passesUpTo(j.operations, j.first.Return) == lin.Linearizable ||
		j.passesUpTo(j.operations, j.first.Return-1) == lin.Violation)
	if j.model == lin.Register || j.model == lin.KV {
		// A witness may show a write as pending although its client went on.
		witness := withNewClients(j.result.Witness.Operations)
		j.mark("WITNESS PASSES", j.verdict(j.t, witness) == lin.Linearizable &&
			!goesOnAtOnce(j.result.Witness.Operations))
		j.mark("INVENTED WITNESS", j.passesUpTo(witness, j.first.Return-1) == lin.Violation)
	}
}

// judgeExpected checks the values that a register or a key is said to have held during a read.
func (j *judgement) judgeExpected() {
	m := registerHeld.FindStringSubmatch(j.result.Explanation())
	if m == nil || j.first.Kind != lin.Read && j.first.Kind != lin.Get {
		return
	}
	if strings.Contains(m[2], "...") { // The report has shortened a value.
		return
	}
	j.mark("expected", true)
	values := map[lin.Value]bool{}
	for _, o := range j.operations {
		if o.Kind == j.first.Kind {
			values[o.Output.Value] = true
		} else {
			values[o.Input.Value], values[o.Input.To] = true, true
		}
	}
	values[lin.Value{}] = true
	if j.model == lin.KV { // Its key begins with the empty text.
		delete(values, lin.Value{})
	}
	for v := range values {
		isListed := strings.Contains(m[2], v.String())
		if !isListed && m[1] != "" {
			continue
		}
		changed := slices.Clone(j.operations)
		changed[j.first.ID].Output.Value = v
		fits := j.hasOrder(j.untilReturnOfFirst(changed), precedes)
		j.mark("FALSE VALUE", isListed && !fits)
		j.mark("MISSING VALUE", !isListed && fits)
	}
}

// untilReturnOfFirst is upTo without the results that arrive together with that of the blamed
// operation, and whose calls came later.
func (j *judgement) untilReturnOfFirst(operations []lin.Operation) []lin.Operation {
	changed := slices.Clone(operations)
	for i, o := range j.operations {
		order := cmp.Or(cmp.Compare(o.Call, j.first.Call), o.Client-j.first.Client,
			cmp.Compare(o.ID, j.first.ID))
		if !o.Open && o.Return == j.first.Return && order > 0 && j.hasResult(o) {
			changed[i].Return++
		}
	}
	return j.upTo(changed, j.first.Return)
}

// hasResult reports whether an operation can be blamed. Each of a caller's model can.
func (w world) hasResult(o lin.Operation) bool {
	plain := []lin.Kind{lin.Write, lin.StoreOffset, lin.Add, lin.Enqueue}
	return w.model == "" || !slices.Contains(plain, o.Kind) && (w.model != lin.KV || o.Kind == lin.Get)
}

// goesOnAtOnce reports whether a client calls an operation at the time at which it has called a
// pending one. No valid history can state the order of that client's operations.
func goesOnAtOnce(operations []lin.Operation) bool {
	return slices.ContainsFunc(operations, func(a lin.Operation) bool {
		return a.Open && slices.ContainsFunc(operations, func(b lin.Operation) bool {
			return b.Client == a.Client && b.Call == a.Call && b.ID > a.ID
		})
	})
}

// withNewClients replaces each client that goes on after a pending operation by a new one.
func withNewClients(operations []lin.Operation) []lin.Operation {
	changed := slices.Clone(operations)
	for i := range changed {
		for k := i + 1; changed[i].Open && k < len(changed); k++ {
			if changed[k].Client == changed[i].Client {
				changed[k].Client = 1<<20 + i
			}
		}
	}
	return changed
}

// judgeOtherForms compares the JSON and the page with the text.
func (j *judgement) judgeOtherForms() {
	var page bytes.Buffer
	var decoded struct {
		Explanation string
		First       struct{ ID uint64 }
		Conflict    struct{ Widened string }
	}
	encoded, err := json.Marshal(j.result)
	require.NoError(j.t, err)
	require.NoError(j.t, json.Unmarshal(encoded, &decoded))
	require.NoError(j.t, j.result.WriteHTML(&page))
	text := j.result.Explanation()
	headline := headlineOf.FindStringSubmatch(page.String())
	red := redOf.FindStringSubmatch(page.String())
	j.mark("DISAGREE", decoded.Explanation != text || decoded.First.ID != j.first.ID ||
		headline == nil || html.UnescapeString(headline[1]) != text ||
		red == nil || j.find(red[1], red[2]).ID != j.first.ID)
	hasPair := wouldFit.MatchString(text)
	j.mark("DISAGREE", hasPair != (decoded.Conflict.Widened != "") ||
		hasPair != strings.Contains(page.String(), `<div class="arrow`))
}

var (
	firstSeed = flag.Uint64("seed", 0, "the first seed of the generated histories")
	histories = flag.Int("histories", 0, "the violations for each model, fault and size")
	sizes     = flag.String("sizes", "5,12,30,200", "the numbers of operations in a history")
)

// TestAnExplanationIsTrueAndNamesTheFault plants one fault in each of many histories. The headline
// must begin with the first operation that cannot be ordered, and each of its claims must hold.
// With -v the test prints the number of reports with each mark.
func TestAnExplanationIsTrueAndNamesTheFault(t *testing.T) {
	t.Parallel()
	each := cmp.Or(*histories, 8)
	if testing.Short() {
		each = cmp.Or(*histories, 1)
	}
	var lengths []int
	require.NoError(t, json.Unmarshal([]byte("["+*sizes+"]"), &lengths))
	for _, w := range worlds {
		t.Run(w.name, func(t *testing.T) {
			t.Parallel()
			counts := map[string]int{}
			for _, size := range lengths {
				if w.model == lin.Sessions && size > 100 && testing.Short() { // Its steps are slow.
					continue
				}
				for _, fault := range faults {
					w.judgeViolations(t, fault, size, each, counts)
				}
			}
			t.Log(counts)
			assert.Positive(t, counts["reports"])
			if !slices.Contains(withOwnReasons, w.model) {
				assert.Positive(t, counts["pair"])
			}
		})
	}
}

// withOwnReasons has the models whose direct methods explain most violations without a pair.
var withOwnReasons = []lin.Model{
	lin.Set, lin.Queue, lin.Kafka, lin.Partition, lin.Counter, "unique-ids",
}

// searchedMax is the longest history whose verdict is compared with that of [world.hasOrder].
const searchedMax = 30

// judgeViolations judges the reports of up to n violations, and adds their marks to counts.
func (w world) judgeViolations(t *testing.T, fault string, size, n int, counts map[string]int) {
	t.Helper()
	name := fnv.New64a()
	fmt.Fprint(name, w.name, fault, size)
	for try, found := uint64(0), 0; try < uint64(6*n) && found < n; try++ {
		random := newRandom(name.Sum64(), *firstSeed+try)
		p := plant(random, w, fault, size, random.IntN(4))
		if random.IntN(2) == 0 {
			p.coarsen(2 << random.IntN(3))
		}
		verdict := w.verdict(t, p.operations)
		if size <= searchedMax && verdict != lin.Undecided && !slices.Contains(withOwnReasons, w.model) {
			counts["verdicts"]++
			assert.Equal(t, w.hasOrder(p.operations, precedes), verdict == lin.Linearizable,
				"WRONG VERDICT: %s among %d operations, try %d", fault, size, try)
		}
		if p.culprits == nil || verdict != lin.Violation {
			continue
		}
		found++
		r := w.check(t, p.operations, lin.CheckOptions{})
		for _, m := range w.judge(t, p, r) {
			counts[m]++
			if m == strings.ToUpper(m) && counts[m] == 1 {
				t.Errorf("%s: %s among %d operations, try %d, planted %v:\n%.1500s", m, fault, size, try,
					p.operations[p.culprits[0]], r)
			}
		}
	}
}
