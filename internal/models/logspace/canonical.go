package logspace

import (
	"fmt"
	"strings"

	"github.com/viewstamp/viewstamp/internal/models/canonical"
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

// appendCanonical appends the canonical text of the state (see the package comment):
// the variables in the order of their names.
func (m *machine) appendCanonical(dst []byte, s *State) []byte {
	each := func(value func(x *Standing) string) string {
		return canonical.Function(1, m.Groups, func(g int) string { return value(&s.Group[g]) })
	}
	numbers := func(value func(x *Standing) uint8) string {
		return each(func(x *Standing) string { return number(value(x)) })
	}
	truths := func(value func(x *Standing) bool) string {
		return each(func(x *Standing) string { return scaffold.Bool(value(x)) })
	}
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{"asked", each(func(x *Standing) string { return x.Asked.canonical() })},
		{"base", numbers(func(x *Standing) uint8 { return x.Base })},
		{"booting", scaffold.Bool(s.Booting)},
		{"boots", number(s.Boots)},
		{"commit", numbers(func(x *Standing) uint8 { return x.Commit })},
		{"fails", number(s.Fails)},
		{"files", s.Files.canonical()},
		{"gone", truths(func(x *Standing) bool { return x.Gone })},
		{"head", numbers(func(x *Standing) uint8 { return x.Head })},
		{"moved", scaffold.Bool(s.Moved)},
		{"owes", truths(func(x *Standing) bool { return x.Owes })},
		{"released", numbers(func(x *Standing) uint8 { return x.Released })},
		{"running", numbers(func(x *Standing) uint8 { return x.Running })},
		{"stored", numbers(func(x *Standing) uint8 { return x.Stored })},
		{"waits", truths(func(x *Standing) bool { return x.Waits })},
	})
}

var number = scaffold.Number[uint8]

func (a Asks) canonical() string {
	asked := scaffold.Words(a.Checkpoint, `"checkpoint"`, a.State, `"state"`)
	return canonical.Set(strings.Fields(asked))
}

func (f *Files) canonical() string {
	return scaffold.Function(1, f.Each[:f.Count], func(file File) string {
		return scaffold.Function(1, file[:file.count()], func(x Record) string {
			return fmt.Sprintf(`["group":%d,"kind":"%s","op":%d]`, x.Group, x.kind(), x.Op)
		})
	})
}

// kind is what the module calls the kind of a record.
func (x Record) kind() string {
	if x.IsState {
		return "state"
	}
	return "op"
}
