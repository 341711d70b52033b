package admission

import (
	"errors"
	"fmt"

	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/storage/advice"
)

// ErrTwoClusters means that two running clusters list the address of a node that joins.
var ErrTwoClusters = errors.New("the asked nodes are of two clusters")

// ListToJoin returns the member list with which a joining node may format its empty directory.
// address is the node's mesh address, and listings are the answers of some members. The list must
// contain that address and be [Backed], and no other process may answer at the address. If there is
// no such list yet, the error says what is missing.
func ListToJoin(address string, listings []Listing) (*members.List, error) {
	var newest *members.List
	reason := fmt.Errorf("no member has the address %s; add it", address)
	for _, l := range listings {
		own := l.List.At(address)
		switch {
		case own == nil:
		case l.List.Needed() == members.Only(own.Node) && len(l.List.Members) > 1:
			reason = fmt.Errorf("node %d at %s is the only voter, so no primary can give it the log; "+
				"if its disk is lost, stop the other members, and use 'viewstamp rebuild' with their "+
				"directories", own.Node, address)
		case !Backed(l.List, own.Node, listings):
			reason = fmt.Errorf("%w; if their disks are lost too, "+advice.RebuildFromAll, ErrNotBacked)
		case newest == nil || l.List.Supersedes(newest):
			newest = l.List
		case l.List.Contradicts(newest):
			return nil, fmt.Errorf("%w, with %s and with %s; stop the nodes of the earlier one",
				ErrTwoClusters, describe(newest), describe(l.List))
		}
	}
	if newest == nil {
		return nil, reason
	}
	own := newest.At(address)
	for _, l := range listings {
		switch {
		case l.List.ID != newest.ID:
		case l.List.Version > newest.Version && l.List.At(address) == nil && newest.Founded():
			return nil, fmt.Errorf("the member at %s has been removed; add it again", address)
		case l.List.Has(own.Node, own.Since) && l.Answering.Has(own.Node):
			return nil, fmt.Errorf("node %d runs at %s, and keeps its place; a new node needs an "+
				"address of its own", own.Node, address)
		}
	}
	return newest, nil
}
