package validate

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
)

// The kinds of clocks. A clock orders a line only against clocks of the same kind.
const (
	lamportClocks = "Lamport clocks"
	vectorClocks  = "vector clocks"
	times         = "times"
)

// errClocks reports clocks that give no order.
var errClocks = errors.New("cannot order the lines")

func kindsOf(c steplog.Clock) (kinds []string) {
	if _, isLamport := c.Logical[""]; isLamport {
		kinds = append(kinds, lamportClocks)
	} else if c.Logical != nil {
		kinds = append(kinds, vectorClocks)
	}
	if !c.Wall.IsZero() {
		kinds = append(kinds, times)
	}
	return kinds
}

// accountForOrder enters each clock into the ledger, and returns a line that says which order the
// search enforces. skew is that of the search.
func (v *validator) accountForOrder(skew *time.Duration) string {
	streams := lists.Filter(v.streams, func(s steplog.Stream) bool { return len(s.Events) > 0 })
	enforced := enforcedKinds(streams, skew)
	for _, s := range streams {
		for _, e := range s.Events {
			v.accountForClock(e, enforced, len(streams))
		}
		if e := s.Reset(); e != nil {
			v.result.Account.Enter("clock", "that goes back", e.Where()).
				Excuse("the lines of one node keep the order of the file; if that is wrong, add --order clocks")
		}
	}
	if slices.Contains(enforced, times) || v.options.Order == OrderClocks {
		v.refuseUnitChanges()
	}
	if len(streams) < 2 {
		return "order: that of the " + v.order
	}
	between := "order between files: "
	if len(v.streams) > len(v.logs) {
		between = "order between nodes, whose clocks do not follow the order of their file: "
	}
	if len(enforced) == 0 {
		return between + "none, so any interleaving may explain them"
	}
	text := between + "by " + strings.Join(enforced, " and ")
	if slices.Contains(enforced, times) {
		text += fmt.Sprintf(", with a skew of at most %v", *skew)
		v.refuseMixedTimes()
	}
	return text
}

// enforcedKinds returns the kinds of clocks that order some streams against each other.
func enforcedKinds(streams []steplog.Stream, skew *time.Duration) []string {
	return lists.Filter([]string{vectorClocks, lamportClocks, times}, func(kind string) bool {
		hasKind := func(e *steplog.Event) bool { return slices.Contains(kindsOf(e.Clock), kind) }
		return (kind != times || skew != nil) && lists.Count(streams, func(s steplog.Stream) bool {
			return slices.ContainsFunc(s.Events, hasKind)
		}) > 1
	})
}

func (v *validator) accountForClock(e *steplog.Event, enforced []string, streams int) {
	kinds, isOrdered := kindsOf(e.Clock), false
	for _, kind := range kinds {
		part := account.Part{Kind: "order by", Name: kind, Where: e.Where()}
		switch {
		case slices.Contains(enforced, kind):
			part.Check()
			isOrdered = true
		case streams < 2 && v.order == OrderClocks && kind == kinds[0]:
			part.Check()
		case streams < 2:
			part.Excuse("the lines of one file are taken in their order")
		case kind == times && len(kinds) > 1 && v.options.Skew == nil:
			part.Excuse("the lines have logical clocks; add --skew to enforce their times too")
		default:
			part.Excuse("no other file has a clock of this kind")
		}
		v.result.Account.Tally(part)
	}
	if e.Likely != nil {
		fields := strings.Join(e.Likely.Fields, ", ")
		part := account.Part{Kind: "order by", Name: fields, Where: e.Where()}
		part.Excuse("a clock of this name is enforced only with --order clocks, --skew or --strict")
		v.result.Account.Tally(part)
	}
	if !isOrdered && len(enforced) > 0 {
		part := account.Part{Kind: "order of", Name: "lines without such a clock", Where: e.Where()}
		part.Excuse("only the other lines of their file bound their place")
		v.result.Account.Tally(part)
	}
}
