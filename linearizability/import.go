package linearizability

import (
	"context"
	"fmt"
	"io"
	"slices"
)

// JepsenEDNModels lists the models for which [ImportJepsenEDN] reads histories. [Load] reads more.
func JepsenEDNModels() []Model { return []Model{Register, Set, KV} }

// ImportJepsenEDN reads the history.edn of a Jepsen test, as [LoadFrom] does. An operation that
// failed is left out. Numbers and keywords become strings, unless the history also has a string
// of the same spelling. Times are line numbers.
//
// It returns an error for a model that is not in [JepsenEDNModels], and a [*FormatError] for
// malformed input.
func ImportJepsenEDN(from io.Reader, name string, model Model) (*History, error) {
	if !slices.Contains(JepsenEDNModels(), model) {
		return nil, fmt.Errorf("import %s: expected model register, set or kv, got %q", name, model)
	}
	return importAs(from, name, LoadOptions{Format: FormatJepsenEDN, Model: model})
}

// ImportJepsenEtcd reads the log of a Jepsen run against etcd's register:
//
//	INFO  jepsen.util - 3	:invoke	:cas	[1 2]
//	INFO  jepsen.util - 3	:fail	:cas	[1 2]
//
// A failed compare-and-set means that the register held another value. The rest is as in
// [ImportJepsenEDN].
func ImportJepsenEtcd(from io.Reader, name string) (*History, error) {
	return importAs(from, name, LoadOptions{Format: FormatJepsenEtcd})
}

// ImportPorcupineKV reads a key-value history in the form that Porcupine's tests use:
//
//	{:process 9, :type :invoke, :f :append, :key "0", :value "x 9 0 y"}
//
// The rest is as in [ImportJepsenEDN].
func ImportPorcupineKV(from io.Reader, name string) (*History, error) {
	return importAs(from, name, LoadOptions{Format: FormatPorcupineKV})
}

func importAs(from io.Reader, name string, options LoadOptions) (*History, error) {
	source, err := LoadFrom(context.Background(), from, name, options)
	if err != nil {
		return nil, err
	}
	h, strs := withoutLines(source.History), map[string]bool{}
	eachText(h, func(text *string) { strs[*text] = true })
	eachText(h, func(text *string) {
		if literal, is := Text(*text).Literal(); is && !strs[literal] {
			*text = literal
		}
	})
	for i := range h.Operations {
		slices.Sort(h.Operations[i].Output.Values)
	}
	return h, nil
}

func eachText(h *History, visit func(text *string)) {
	for i := range h.Operations {
		o := &h.Operations[i]
		for _, v := range []*Value{&o.Input.Value, &o.Input.From, &o.Input.To, &o.Output.Value} {
			visit(&v.Text)
		}
		for n := range o.Output.Values {
			visit(&o.Output.Values[n])
		}
	}
}
