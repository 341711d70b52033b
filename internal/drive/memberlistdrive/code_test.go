package memberlistdrive

import (
	"errors"
	"fmt"
	"path"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/models/memberlist"
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/runtime/admission"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/runtime/roster"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	store "github.com/viewstamp/viewstamp/internal/storage/memberlist"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

// These tests visit every state of some small configurations. In each they build the production
// code's lists, rosters and gates, and require that these decide as the model does.

// comparison is the comparison at one configuration.
type comparison struct {
	memberlist.Config
	t *testing.T
	// compared counts the decisions of each kind. done has the inputs of those that have been made.
	compared map[memberlist.ActionKind]int
	done     map[string]bool
}

// errDiffers reports a decision of the code that is not the model's.
var errDiffers = errors.New("the code and the model differ")

func differ(what string, code, model any) error {
	if code == model {
		return nil
	}
	return fmt.Errorf("%w: %s is %v in the code, and %v in the model", errDiffers, what, code, model)
}

func addressOf(n uint8) members.Address {
	return members.Address{Mesh: fmt.Sprint("node", n, ":1")}
}

// realList returns a version of an installation's list, as the code's own changes produce it.
func (c *comparison) realList(
	s *memberlist.State,
	installation, version uint8,
) (*members.List, error) {
	var founders []members.Address
	for n := range uint8(c.FounderCount) {
		founders = append(founders, addressOf(n))
	}
	list := members.Founders("name", founders)
	for v := uint8(1); v <= version; v++ {
		before, after := s.Lists[installation][v-1], s.Lists[installation][v]
		changed := func(a, b memberlist.Set) wire.ReplicaID { return members.Nodes(a ^ b).At(0) }
		var err error
		switch {
		case after.Members&^before.Members != 0:
			list, err = list.Add(addressOf(uint8(changed(before.Members, after.Members))), 0)
		case after.Voters&^before.Voters != 0:
			list, err = list.Promote(changed(before.Voters, after.Voters))
		case after.Voters != before.Voters:
			list, err = list.Remove(changed(before.Voters, after.Voters))
		default:
			list = list.Retire()
		}
		if err != nil {
			return nil, err
		}
	}
	return list, nil
}

func (c *comparison) listOf(s *memberlist.State, d uint8) *members.List {
	list, err := c.realList(s, s.Directories[d].Source, s.Directories[d].Version)
	require.NoError(c.t, err)
	if s.Named.Has(d) {
		return list.WithFounding(members.Founding{ID: fmt.Sprintf("%032x", s.Identity(d))})
	}
	return list
}

// directory is the production code on one directory of the model.
type directory struct {
	disk    *memdisk.Disk
	store   *store.Store
	roster  *roster.Roster
	listing admission.Listing
}

func (c *comparison) open(s *memberlist.State, d uint8) directory {
	disk, list, self := memdisk.New(1), c.listOf(s, d), wire.ReplicaID(s.Node(d))
	since := list.Member(self).Since
	require.NoError(c.t, store.Write(disk, store.Stored{List: list, Since: since}))
	recorded := s.Directories[d].Known
	recorded[self] = d
	for n, k := range recorded {
		if k != 0 {
			name := fmt.Sprintf("directory-%d-%d-%016x", n, s.Generation(k), k)
			file, err := disk.Create(path.Join(datadir.Incoming(datadir.Identity), name))
			require.NoError(c.t, err)
			require.NoError(c.t, file.Close())
		}
	}
	opened := directory{disk: disk, store: store.New(disk, self, nil)}
	require.NoError(c.t, opened.store.Load())
	var err error
	opened.roster, err = roster.Open(disk, roster.Config{
		Self: self, Members: opened.store.Current,
		Replaces: s.Claims(d), Boot: uint64(d),
	})
	require.NoError(c.t, err)
	opened.listing = admission.Listing{
		Node: self, Since: since, List: list, Answering: members.Nodes(s.Answering(d)),
		HasMetQuorum: opened.roster.HasMetQuorum(), Founders: opened.roster.Founders(),
	}
	return opened
}

// isNew reports whether no decision has been compared yet for these directories in such a state.
func (c *comparison) isNew(s *memberlist.State, a memberlist.Action, directories ...uint8) bool {
	key := []byte{byte(a.Kind), a.Directory, a.Other, byte(s.Replacing)}
	for _, d := range directories {
		own := s.Directories[d]
		key = append(key, own.Node, s.Identity(d), byte(s.Answering(d)), s.At[own.Node])
		key = append(key, own.Known[:]...)
		for _, l := range s.Lists[own.Source][:own.Version+1] {
			key = append(key, byte(l.Members), byte(l.Voters), byte(l.Old), own.Version)
		}
	}
	isNew := !c.done[string(key)]
	c.done[string(key)] = true
	return isNew
}

// compareMeet compares one side of a handshake, also if it changes nothing in the model.
func (c *comparison) compareMeet(s *memberlist.State, d, e uint8) error {
	own, peer, want := c.open(s, d), c.open(s, e), c.Meet(s, d, e)
	cards := roster.Meeting{
		Peer: peer.listing.Node, Sent: own.roster.Card(peer.listing.Node),
		Received:  peer.roster.Card(own.listing.Node),
		AtAddress: s.AtAddress(e) && c.WantsToMeet(s, e, d),
	}
	err := admission.NewGate(own.listing.Node, own.store).Admit(admission.Meeting{
		Own: own.listing, Peer: peer.listing, Cards: &cards,
	})
	if err == nil {
		_, _ = own.roster.Admit(cards) // The record shows the outcome.
	}
	isClaimed := s.Claimed.Has(d) || s.IsFounding(d) && errors.Is(err, admission.ErrStranger) &&
		admission.CheckClaimants(members.Only(peer.listing.Node), own.listing.List, true) != nil
	stored, err := store.Read(own.disk)
	require.NoError(c.t, err)
	isRemoved := !stored.List.Has(own.listing.Node, stored.Since)
	// The model has no dismissal, which stores nothing. A leftover machine must never cause one.
	isMisled := own.store.Removed() && s.Directories[e].Meant < s.Directories[d].Meant &&
		s.Answering(e).Count() == 1
	differences := multierr.Combine(
		differ("the dismissal by a leftover machine", isMisled, false),
		differ("the claim", isClaimed, want.Claimed.Has(d)),
		differ("the removal", isRemoved, !want.Runs(d)),
		differ("the record", own.roster.Card(peer.listing.Node).Known.ID, uint64(want.Known(d, e))))
	if isRemoved {
		return differences
	}
	return multierr.Combine(differences, differ("the list", string(own.store.Current().Encode()),
		string(c.listOf(&want, d).Encode())))
}

// compareJoin compares whether an empty directory believes the node that it has asked. The code
// also waits while the member answers, which the model leaves out.
func (c *comparison) compareJoin(s *memberlist.State, e, n uint8) error {
	listing := c.open(s, e).listing
	_, err := admission.ListToJoin(addressOf(n).Mesh, []admission.Listing{listing})
	believes := s.Peers(e).Has(n) && c.Backed(s, e, n)
	return differ("the join", err == nil, believes && !s.Answering(e).Has(n))
}

// compareChange compares the newest list with the one that the code's changes have produced.
func (c *comparison) compareChange(t *memberlist.State) error {
	list, err := c.realList(t, t.Current, t.Newest[t.Current])
	if err != nil {
		return multierr.Combine(errDiffers, err)
	}
	got := memberlist.List{
		Members: memberlist.Set(list.Nodes()),
		Voters:  memberlist.Set(list.Target().Voters),
	}
	if len(list.Epochs) > 1 {
		got.Old = memberlist.Set(list.Epochs[0].Voters)
	}
	return multierr.Combine(differ("the list", got, t.NewestList()),
		differ("the version", list.Version, uint64(t.Newest[t.Current])))
}

// compareFound checks that the log takes the first founding of a version, and no second one.
func (c *comparison) compareFound(s, t *memberlist.State, d uint8) error {
	before, founded := c.listOf(s, d), c.listOf(t, d)
	second := before.WithFounding(members.Founding{ID: fmt.Sprintf("%032x", 9)})
	return multierr.Combine(differ("the first founding", founded.Succeed(before, 0), true),
		differ("the second founding", second.Succeed(founded, 0), false))
}

// compareRejoin compares when a replacement may rejoin, and which groups are new to it then. The
// creation of group N is op N of the log.
func (c *comparison) compareRejoin(s *memberlist.State, d uint8) error {
	own := s.Directories[d]
	var replaced groups.Replaced
	at := vsr.Standing{Status: vsr.StatusNormal, Head: wire.Op(own.Adopted)}
	replaced.Restored(at)
	at.Head, at.CommitMin = wire.Op(s.LastGroup), wire.Op(own.Executed)
	t, enabled := c.Step(s, memberlist.Action{Kind: memberlist.Rejoin, Directory: d})
	if err := differ("the rejoin", replaced.Restored(at), enabled); err != nil || !enabled {
		return err
	}
	replaced.UpTo = wire.GroupID(own.Executed)
	isNew := func(group int) bool { return replaced.Fresh(wire.GroupID(group)) }
	return differ("which groups are new", true, scaffold.ForAllIn(1, c.MaxGroup,
		func(group int) bool { return isNew(group) == (group > int(t.Directories[d].UpTo)) }))
}

// compare compares the decision behind an action, if the code has one to make in a state.
func (c *comparison) compare(s *memberlist.State, a memberlist.Action) error {
	t, enabled := c.Step(s, a)
	d, other := a.Directory, a.Other
	own := &s.Directories[d]
	var err error
	switch {
	case a.Kind == memberlist.Meet && (s.Dials(d, other) || s.Dials(other, d)) &&
		c.isNew(s, a, d, other):
		err = c.compareMeet(s, d, other)
	case a.Kind == memberlist.Join && s.Runs(d) && other != s.Node(d) && c.isNew(s, a, d):
		err = c.compareJoin(s, d, other)
	case a.Kind == memberlist.Found && enabled:
		err = c.compareFound(s, &t, d)
	case a.Kind >= memberlist.Add && a.Kind <= memberlist.Retire && enabled:
		err = c.compareChange(&t)
	case a.Kind == memberlist.Rejoin && s.AtAddress(d) && own.Adopted != c.Unknown() &&
		own.UpTo == c.Unknown():
		err = c.compareRejoin(s, d)
	default:
		return nil
	}
	c.compared[a.Kind]++
	return err
}

// compareAll returns the first difference in the state graph, and adds to the counts.
func compareAll(
	t *testing.T,
	config memberlist.Config,
	compared map[memberlist.ActionKind]int,
) error {
	t.Helper()
	c := comparison{config, t, compared, map[string]bool{}}
	model, actions, seen := memberlist.Model(config), config.Actions(), map[string]bool{}
	for queue := model.Init(); len(queue) > 0; queue = queue[1:] {
		s := queue[0]
		for _, a := range actions {
			if err := c.compare(&s, a); err != nil {
				return fmt.Errorf("%v in %s: %w", a, config.AppendCanonical(nil, s), err)
			}
		}
		model.Next(s, func(_ memberlist.Action, next memberlist.State) {
			if key := string(config.AppendKey(nil, next)); !seen[key] {
				seen[key] = true
				queue = append(queue, next)
			}
		})
	}
	return nil
}

var (
	copied = memberlist.Config{
		NodeCount: 2, FounderCount: 2, MaxDirectory: 3, MaxVersion: 1, MaxGroup: 1, Copies: true,
		Losses: true, Vouches: true,
	}
	reinstalled = memberlist.Config{
		NodeCount: 3, FounderCount: 2, MaxDirectory: 6, MaxVersion: 3, Reinstalls: true, Vouches: true,
	}
	reformatted = memberlist.Config{
		NodeCount: 3, FounderCount: 1, MaxDirectory: 4, MaxVersion: 3, Reinstalls: true, Vouches: true,
	}
	reverted = memberlist.Config{
		NodeCount: 2, FounderCount: 1, MaxDirectory: 2, MaxVersion: 3, Reverts: true, Vouches: true,
	}
	staggered = memberlist.Config{
		NodeCount: 3, FounderCount: 3, MaxDirectory: 3, Losses: true, Staggered: true, Vouches: true,
	}
)

func TestTheCodeDecidesAsTheModelDoes(t *testing.T) {
	t.Parallel()
	compared := map[memberlist.ActionKind]int{}
	configs := []memberlist.Config{copied, reinstalled, reformatted, reverted, staggered}
	if testing.Short() {
		configs[1].MaxVersion = 1
	}
	for _, config := range configs {
		require.NoError(t, compareAll(t, config, compared))
	}
	for _, kind := range []memberlist.ActionKind{
		memberlist.Meet, memberlist.Found, memberlist.Add, memberlist.Promote, memberlist.Remove,
		memberlist.Retire, memberlist.Join, memberlist.Rejoin,
	} {
		assert.Positive(t, compared[kind], memberlist.ActionNames.Of(kind))
	}
	t.Log(compared)
}

// The negative control. The code decides on a claim by timing, and on a promotion or a retirement
// by the state of its groups, so the three mutants of those guards are not among these.
func TestTheCodeDiffersFromEachMutantOfADecision(t *testing.T) {
	t.Parallel()
	for bug, config := range map[memberlist.Bug]memberlist.Config{
		"adopts_any_list": reinstalled, "believes_lone_machine": reinstalled,
		"names_used_directory": reinstalled, "records_any_dialer": copied,
		"rejoins_unexecuted": copied, "lone_node_keeps_list": reverted,
		"ignores_common_founder": staggered,
	} {
		config.Bugs = []memberlist.Bug{bug}
		assert.ErrorIs(t, compareAll(t, config, map[memberlist.ActionKind]int{}), errDiffers, bug)
	}
}
