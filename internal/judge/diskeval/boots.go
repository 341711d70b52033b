package diskeval

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/tla/eval"
)

// Outcome says how a boot of production relates to the text. Its other values name a case in which
// production is more cautious.
type Outcome string

// The outcomes of all other boots.
const (
	// Best is the best result that the text allows.
	Best Outcome = "the best result of Disk"
	// BestWithoutSnapshot is that result for a boot that lacks the snapshot of its superblock.
	BestWithoutSnapshot Outcome = "the best result of Disk, after the loss of a snapshot"
)

// result is what a boot shows. The hash chain makes head stand for the whole log.
type result struct {
	view, logView, checkpoint, base, op int
	head                                wire.Checksum
	untrusted                           bool
	// missing lists the ops above base that lack their bodies, and marked those that may have been
	// acknowledged.
	missing, marked string
}

func (r result) String() string {
	return fmt.Sprintf("view %d, log view %d, checkpoint %d, ops above %d up to %d, untrusted %t, "+
		"missing %s, marked %s", r.view, r.logView, r.checkpoint, r.base, r.op, r.untrusted,
		r.missing, r.marked)
}

// resultOf reads the event with which a replica boots.
func resultOf(e *vsr.Event, prepares Prepares) result {
	var missing, marked []int
	c := e.Choices
	for h := prepares[e.After.HeadChecksum]; h.Op > c.Base; h = prepares[h.Parent] {
		if slices.Contains(c.Stored, h.Checksum) {
			continue
		}
		missing = slices.Insert(missing, 0, int(h.Op))
		if slices.Contains(c.Faulty, h.Checksum) || slices.Contains(c.Doubtful, h.Checksum) {
			marked = slices.Insert(marked, 0, int(h.Op))
		}
	}
	return result{
		view: int(e.After.View), logView: int(e.After.LogView), checkpoint: int(c.Checkpoint),
		base: int(c.Base), op: int(e.After.OpHead), head: e.After.HeadChecksum,
		untrusted: e.After.Untrusted, missing: fmt.Sprint(missing), marked: fmt.Sprint(marked),
	}
}

// ending is a place at which the text's boot may end the log, with the trust that it then has.
type ending struct {
	// restored is the result if the boot restores the headers of a hole, and plain if it does not.
	plain, restored result
}

func (e ending) gives(r result) bool { return r == e.plain || r == e.restored }

// statesPerText is after how many boots the evaluator is replaced, because it frees nothing.
const statesPerText = 100

// Boots compares the boots of one run. It is not safe for concurrent use.
type Boots struct {
	judge    *Judge
	prepares Prepares
	// texts has an evaluator for each group, because the logs of two groups can be equal in Disk.
	texts map[wire.GroupID]*text
	// known has the endings of each layout that the text has booted. Many faults give the same.
	known map[string][]ending
}

// NewBoots returns a comparison for the run that has these prepares.
func (j *Judge) NewBoots(prepares Prepares) *Boots {
	return &Boots{
		judge: j, prepares: prepares, texts: map[wire.GroupID]*text{}, known: map[string][]ending{},
	}
}

// Compare judges the event with which a group has booted from a disk. It fails if the
// text does not allow that boot, or if production is more cautious without a known reason.
func (b *Boots) Compare(d *Disk, group wire.GroupID, e *vsr.Event) (Outcome, error) {
	got, l := resultOf(e, b.prepares), layoutOf(d, group)
	endings, err := b.endingsOf(l, group)
	switch {
	case err != nil:
		return "", err
	case endings[0].gives(got) && l.lacksSnapshot():
		return BestWithoutSnapshot, nil
	case endings[0].gives(got):
		return Best, nil
	}
	outcome, err := b.explain(d, l, group, got)
	if err != nil || outcome != "" {
		return outcome, err
	}
	verdict := "Disk does not allow the boot"
	if slices.ContainsFunc(endings, func(e ending) bool { return e.gives(got) }) {
		verdict = "production is more cautious than Disk, for no known reason, in the boot"
	}
	return "", fmt.Errorf("%s of group %d: %v; the text's best is %v", verdict, group, got,
		endings[0].plain)
}

// endingsOf returns each ending that the text allows. The first is the best: it has read furthest,
// and distrusts its log only if it must.
func (b *Boots) endingsOf(l *layout, group wire.GroupID) (all []ending, err error) {
	key := fmt.Appendf(nil, "%d %d %d %v %s %d", group, l.cache, l.witness, l.copies, l.snapshot,
		l.reference)
	for _, p := range l.places {
		key = strconv.AppendBool(append(key, p.health[:2]...), p.opensNoHole)
	}
	newest := l.places[len(l.places)-2].batch // It stands for all that were written before it.
	key = fmt.Appendf(key, " %d %s", newest.Sequence, newest.Boot)
	if all, known := b.known[string(key)]; known {
		return all, nil
	}
	if len(b.known)%statesPerText == 0 {
		clear(b.texts)
	}
	if b.texts[group] == nil {
		b.texts[group] = b.judge.newText(b.prepares, group)
	}
	t := b.texts[group]
	if err := t.Try(func() { all = t.boot(t.down(l)) }); err != nil {
		return nil, err
	}
	b.known[string(key)] = all
	return all, nil
}

// boot runs the text's boot in each way that it allows.
func (t *text) boot(down eval.State) (all []ending) {
	for s := t.step(down, "Open"); s != nil; {
		if next := t.step(s, "Accept"); next != nil {
			s = next // Skip and Mark are not enabled.
			continue
		}
		for _, doubt := range []eval.Value{eval.True, eval.False} {
			if marked := t.step(s, "Mark", doubt); marked != nil { // Erase changes nothing that shows.
				all = append(all, ending{t.show(marked, eval.False), t.show(marked, eval.True)})
			}
		}
		s = t.step(s, "Skip")
	}
	slices.Reverse(all)
	return all
}

func (t *text) show(s eval.State, restores eval.Value) result {
	shown := t.step(s, "Show", restores)[t.variable("shown")]
	number := func(name string) int { return t.Number(t.field(shown, name)) }
	head := t.heads[t.field(shown, "log")]
	return result{
		view: number("view"), logView: number("log_view"), checkpoint: number("checkpoint"),
		base: number("base"), op: int(t.prepares[head].Op), head: head,
		untrusted: t.field(shown, "untrusted") == eval.True,
		missing:   fmt.Sprint(t.numbers(t.field(shown, "missing"))),
		marked:    fmt.Sprint(t.numbers(t.field(shown, "marked"))),
	}
}
