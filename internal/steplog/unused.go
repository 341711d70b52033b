package steplog

import (
	"fmt"
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
)

// The kinds of the parts of a log in a ledger.
const (
	KindField = "field"
	KindNull  = "null in"
	KindLine  = "lines"
)

// Unused counts what a log or a program has said without any effect on the verdict.
type Unused struct{ account.Ledger }

func (u *Unused) excuse(kind, name, where, reason string, count int) {
	u.Tally(account.Part{
		Kind: kind, Name: name, Where: where, Count: count, Status: account.Excused, Reason: reason,
	})
}

// suspect counts a part that may hide a mistake.
func (u *Unused) suspect(kind, name, where, reason string) {
	part := account.Part{Kind: kind, Name: name, Where: where}
	part.Suspect(reason)
	u.Tally(part)
}

// addFields counts the fields that the reader has left over.
func (u *Unused) addFields(fields map[string]any, where string) {
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		u.excuse(KindField, name, where, "ignored, since neither the format nor the spec reads it", 1)
	}
}

// AddNulls counts the nulls in a value. Go writes an empty slice as null, so a null may well stand
// for a value that was lost.
func (u *Unused) AddNulls(name string, value any, where string) {
	if count := nullsIn(value); count > 0 {
		u.excuse(KindNull, name, where, "null fits any value; write [] or {} for an empty one", count)
	}
}

func nullsIn(value any) (count int) {
	switch value := value.(type) {
	case nil:
		return 1
	case []any:
		return lists.Sum(value, nullsIn)
	case map[string]any:
		for _, part := range value {
			count += nullsIn(part)
		}
	}
	return count
}

// Refuse returns an error for the first unused part, as --strict demands. It is nil without one.
func (u *Unused) Refuse() error {
	if len(u.Parts) == 0 {
		return nil
	}
	p := u.Parts[0]
	return fmt.Errorf("%s: --strict allows nothing unchecked, but found %s %.80q (%s); change the "+
		"line, or remove --strict", p.Where, p.Kind, p.Name, p.Reason)
}
