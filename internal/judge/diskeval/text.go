package diskeval

import (
	"context"
	_ "embed" // For DiskBoots.tla.
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/judge/diskimage"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/tla/eval"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

//go:embed DiskBoots.tla
var bootsModule []byte

// Judge has Disk.tla. Several goroutines may use it.
type Judge struct {
	module *eval.Module
	// isPersisted reports whether a group has the policy persisted, and not replicated.
	isPersisted func(wire.GroupID) bool
}

// WithPolicies returns a judge for a node whose groups are not all persisted.
func (j *Judge) WithPolicies(isPersisted func(wire.GroupID) bool) *Judge {
	return &Judge{module: j.module, isPersisted: isPersisted}
}

// Load parses the embedded module. It needs Java.
func Load(ctx context.Context, tools *tlc.Tools) (*Judge, error) {
	const name = "DiskBoots"
	files, err := spec.ModuleFiles("Disk")
	if err != nil {
		return nil, err
	}
	files[name+".tla"] = bootsModule
	xml, err := tools.Export(ctx, tlc.Job{Files: files, Module: name})
	if err != nil {
		return nil, fmt.Errorf("parse %s: %w", name, err)
	}
	module, err := eval.Parse(name, xml)
	return &Judge{module: module, isPersisted: func(wire.GroupID) bool { return true }}, err
}

// Prepares has the header of each prepare that a primary has made, by its checksum. Disk names a
// prepare by the whole log that ends with it, and the parents in these headers give that log.
type Prepares map[wire.Checksum]wire.PrepareHeader

// Disk is the disk of a node that is down.
type Disk struct {
	// Image has its files.
	Image diskimage.Image
	// Fates says what is left of each live batch that the node has written.
	Fates []diskimage.Fate
	// Cache identifies the page cache of the next boot.
	Cache uint64
}

// The bounds of the text. No run reaches them.
const maxOp, maxView, maxBoot = 100_000, 30, 1000

// text evaluates Disk. Its methods panic with an error of the evaluator, so call them within Try.
type text struct {
	*eval.Machine
	prepares Prepares
	// replicated is the value of the constant Replicated.
	replicated bool
	// logs caches the log that ends with each prepare, and heads is its inverse.
	logs  map[wire.Checksum]eval.Value
	heads map[eval.Value]wire.Checksum
}

func (j *Judge) newText(prepares Prepares, group wire.GroupID) *text {
	return &text{
		Machine: j.module.NewMachine(), prepares: prepares, replicated: !j.isPersisted(group),
		logs: map[wire.Checksum]eval.Value{}, heads: make(map[eval.Value]wire.Checksum),
	}
}

// initial returns the initial state of a disk with so many places.
func (t *text) initial(places int) eval.State {
	t.Give("MaxOp", eval.Int(maxOp))
	t.Give("MaxView", eval.Int(maxView))
	t.Give("MaxBoot", eval.Int(maxBoot))
	t.Give("MaxBatch", eval.Int(places))
	t.Give("Replicated", eval.Bool(t.replicated))
	t.Give("SnapshotFaults", eval.True)
	t.Give("Bugs", t.Set())
	return t.Initial("Init", nil)[0]
}

// log returns the log that ends with a prepare.
func (t *text) log(head wire.Checksum) eval.Value {
	if log, known := t.logs[head]; known {
		return log
	}
	log := t.Sequence()
	if h, made := t.prepares[head]; made {
		log = t.Append(t.log(h.Parent), t.entry(h.View))
	} else if !head.IsZero() {
		panic(fmt.Sprintf("diskeval: no primary has sent the prepare %s", head))
	}
	t.logs[head], t.heads[log] = log, head
	return log
}

// entry returns an entry of a log, for an op that was prepared in a view.
func (t *text) entry(view wire.View) eval.Value {
	return t.Record(
		eval.Field{Name: "view", Value: eval.Int(int(view))},
		eval.Field{Name: "change", Value: eval.Int(0)})
}

// variable returns the index of a variable in a state.
func (t *text) variable(name string) int { return slices.Index(t.Variables(), name) }

// field returns a field of a record.
func (t *text) field(record eval.Value, name string) eval.Value {
	return t.At(record, t.String(name))
}

// step returns the state after an action, or nil if the action is not enabled.
func (t *text) step(from eval.State, action string, args ...eval.Value) eval.State {
	if next := t.Successors(action, args, from, nil, nil); len(next) > 0 {
		return next[0]
	}
	return nil
}

// numbers returns the members of a set of integers, in order.
func (t *text) numbers(set eval.Value) []int {
	return slices.Sorted(slices.Values(lists.Map(t.Members(set), t.Number)))
}
