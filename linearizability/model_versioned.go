package linearizability

import (
	"fmt"

	"github.com/zeebo/xxh3"
)

// versionedKV is a key-value store whose puts may be conditional on a version, as in etcd. A
// missing key has version 0, each put adds 1, and a delete removes the key with its version.
const versionedKV Model = "versioned-kv"

// versioned is the state of one key.
type versioned struct {
	value   Value
	version int64
}

var missingKey = versioned{value: Text("")}

var versionedSpecification = specification{
	model: versionedKV, opaque: true, admit: admitVersioned,
	machine: &machine{
		initial: missingKey, twins: true,
		step:      func(state any, o *Operation) (bool, any) { return state.(versioned).step(o) },
		onlyReads: func(o *Operation) bool { return o.Kind == Get || isRefusedPut(o) },
		hash: func(state any) uint64 {
			return xxh3.HashString(state.(versioned).value.Text) + uint64(state.(versioned).version)
		},
		describe: func(state any) string {
			return fmt.Sprintf("version %d with %s", state.(versioned).version, state.(versioned).value)
		},
	},
}

func (v versioned) step(o *Operation) (isPossible bool, next versioned) {
	next = v
	switch expected := o.Input.Number; {
	case o.Kind == Delete:
		isPossible, next = true, missingKey
	case o.Kind == Get:
		isPossible = o.Output.Value == v.value
	case expected.Present && expected.Value != v.version:
		isPossible = isRefusedPut(o)
	default:
		isPossible, next = !isRefusedPut(o), versioned{o.Input.Value, v.version + 1}
	}
	reported := o.Output.Number
	return isPossible && (!reported.Present || reported.Value == next.version), next
}

// isRefusedPut reports whether a put has found another version than it expected.
func isRefusedPut(o *Operation) bool { return o.Kind == Put && !o.Open && !o.Output.OK }

func admitVersioned(all []Operation) *fault {
	for i := range all {
		if o := &all[i]; isRefusedPut(o) && !o.Input.Number.Present {
			return &fault{
				at: i, expected: `a "version" in the input of a put with "ok":false`, got: "none",
				remedy: "leave out a put that has failed for another reason",
			}
		}
	}
	return nil
}
