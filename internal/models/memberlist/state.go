package memberlist

import (
	"fmt"
	"math/bits"
	"slices"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

// Bug is a mutant, by its name in BugNames of MemberList.tla, where each is explained.
type Bug string

// Bugs returns all mutants, in the order of BugNames.
func Bugs() []Bug {
	return []Bug{
		"adopts_any_list", "believes_lone_machine", "names_used_directory", "founds_when_claimed",
		"records_any_dialer", "promotes_absent_node", "retires_before_quorum", "rejoins_unexecuted",
		"lone_node_keeps_list", "ignores_common_founder",
	}
}

const nodesMax, directoriesMax, versionsMax = 4, 7, 7

// Config holds the constants of MemberList.tla.
type Config struct {
	NodeCount, FounderCount, MaxDirectory, MaxVersion, MaxGroup int
	Reinstalls, Copies, Losses, Staggered, Vouches, Reverts     bool
	Bugs                                                        []Bug
}

// Validate returns an error for the first constant that the model does not support.
func (c Config) Validate() error {
	return scaffold.First("MemberList", scaffold.In("NodeCount", c.NodeCount, 1, nodesMax),
		scaffold.In("FounderCount", c.FounderCount, 1, c.NodeCount),
		scaffold.In("MaxDirectory", c.MaxDirectory, c.FounderCount, directoriesMax),
		scaffold.In("MaxVersion", c.MaxVersion, 0, versionsMax),
		scaffold.In("MaxGroup", c.MaxGroup, 0, 9), scaffold.Known(c.Bugs, Bugs()))
}

func (c Config) has(b Bug) bool { return slices.Contains(c.Bugs, b) }

// Unknown is the value of Directory.Adopted and Directory.UpTo before they are set.
func (c Config) Unknown() uint8 { return uint8(c.MaxGroup) + 1 }

// Set is a set of nodes or of directories. Bit n stands for n.
type Set uint8

func only(member uint8) Set { return 1 << member }
func below(count int) Set   { return 1<<count - 1 }

// Has reports whether the set has a member.
func (s Set) Has(member uint8) bool { return s&only(member) != 0 }

// Count returns the size of the set.
func (s Set) Count() int { return bits.OnesCount8(uint8(s)) }

func (s Set) quorum() int             { return s.Count()/2 + 1 }
func (s Set) includes(other Set) bool { return other&^s == 0 }

// List is one version of the member list.
type List struct {
	// Members has all nodes, Voters those of the target epoch, and Old those of the unretired epoch
	// before it.
	Members, Voters, Old Set
}

// Directory has the variables of the module that are functions of a directory.
type Directory struct {
	Node, Source, Version, Meant uint8
	Known                        [nodesMax]uint8
	Executed, Adopted, UpTo      uint8
}

// State is a state of MemberList.tla. Installations and directories count from 1.
type State struct {
	Current, Formatted, LastGroup            uint8
	Founded, Lost, Replacing, Named, Claimed Set
	Lists                                    [3][versionsMax + 1]List
	Newest                                   [3]uint8
	At                                       [nodesMax]uint8
	Directories                              [directoriesMax + 1]Directory
}

func (c Config) initial() State {
	s, founders := State{Current: 1, Formatted: uint8(c.FounderCount)}, below(c.FounderCount)
	for v := range s.Lists[1] {
		s.Lists[1][v] = List{Members: founders, Voters: founders}
	}
	s.Lists[2] = s.Lists[1]
	for d := range s.Directories {
		s.Directories[d] = Directory{Source: 1, Meant: 1, Adopted: c.Unknown(), UpTo: c.Unknown()}
	}
	for n := range s.Formatted {
		s.At[n], s.Directories[n+1].Node = n+1, n
		for peer := range s.Formatted {
			if peer != n && !c.Staggered {
				s.Directories[n+1].Known[peer] = peer + 1
			}
		}
	}
	return s
}

// AppendKey appends a short text that tells states apart.
func (c Config) AppendKey(dst []byte, s State) []byte {
	dst = append(dst, s.Current, s.Formatted, s.LastGroup, byte(s.Founded), byte(s.Lost),
		byte(s.Replacing), byte(s.Named), byte(s.Claimed), s.Newest[1], s.Newest[2])
	dst = append(dst, s.At[:c.NodeCount]...)
	for i := 1; i <= 2; i++ {
		for _, l := range s.Lists[i][1 : s.Newest[i]+1] {
			dst = append(dst, byte(l.Members), byte(l.Voters), byte(l.Old))
		}
	}
	for _, d := range s.Directories[1 : s.Formatted+1] {
		dst = append(dst, d.Node, d.Source, d.Version, d.Meant, d.Executed, d.Adopted, d.UpTo)
		dst = append(dst, d.Known[:c.NodeCount]...)
	}
	return dst
}

func (l List) canonical() string {
	return fmt.Sprintf(`["members":%s,"old":%s,"voters":%s]`,
		scaffold.Bits(l.Members), scaffold.Bits(l.Old), scaffold.Bits(l.Voters))
}

// AppendCanonical appends a state as TLC prints it.
func (c Config) AppendCanonical(dst []byte, s State) []byte {
	directories := s.Directories[1 : c.MaxDirectory+1]
	each := func(field func(Directory) uint8) string {
		return scaffold.Function(1, directories,
			func(d Directory) string { return scaffold.Number(field(d)) })
	}
	known := func(d Directory) string {
		return scaffold.Function(0, d.Known[:c.NodeCount], scaffold.Number)
	}
	versions := func(lists [versionsMax + 1]List) string {
		return scaffold.Function(0, lists[:c.MaxVersion+1], List.canonical)
	}
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{Name: "adopted", Value: each(func(d Directory) uint8 { return d.Adopted })},
		{Name: "at", Value: scaffold.Function(0, s.At[:c.NodeCount], scaffold.Number)},
		{Name: "claimed", Value: scaffold.Bits(s.Claimed)},
		{Name: "current", Value: scaffold.Number(s.Current)},
		{Name: "executed", Value: each(func(d Directory) uint8 { return d.Executed })},
		{Name: "formatted", Value: scaffold.Number(s.Formatted)},
		{Name: "founded", Value: scaffold.Bits(s.Founded)},
		{Name: "known", Value: scaffold.Function(1, directories, known)},
		{Name: "lastGroup", Value: scaffold.Number(s.LastGroup)},
		{Name: "lists", Value: scaffold.Function(1, s.Lists[1:], versions)},
		{Name: "lost", Value: scaffold.Bits(s.Lost)},
		{Name: "meant", Value: each(func(d Directory) uint8 { return d.Meant })},
		{Name: "named", Value: scaffold.Bits(s.Named)},
		{Name: "newest", Value: scaffold.Function(1, s.Newest[1:], scaffold.Number)},
		{Name: "node", Value: each(func(d Directory) uint8 { return d.Node })},
		{Name: "replacing", Value: scaffold.Bits(s.Replacing)},
		{Name: "source", Value: each(func(d Directory) uint8 { return d.Source })},
		{Name: "upTo", Value: each(func(d Directory) uint8 { return d.UpTo })},
		{Name: "version", Value: each(func(d Directory) uint8 { return d.Version })},
	})
}

// The rest of this file has the module's operators on a state, under their names there.

func (s *State) list(d uint8) List {
	return s.Lists[s.Directories[d].Source][s.Directories[d].Version]
}

// NewestList returns the last list of the current cluster.
func (s *State) NewestList() List { return s.Lists[s.Current][s.Newest[s.Current]] }

// Node returns the node for which a directory was formatted.
func (s *State) Node(d uint8) uint8 { return s.Directories[d].Node }

// Known returns the directory that d has recorded for the node of e.
func (s *State) Known(d, e uint8) uint8 { return s.Directories[d].Known[s.Node(e)] }

// Identity returns the cluster that a directory names.
func (s *State) Identity(d uint8) uint8 {
	if s.Named.Has(d) {
		return s.Directories[d].Source
	}
	return 0
}

// Runs reports whether a directory exists and its own list has its node.
func (s *State) Runs(d uint8) bool {
	return d >= 1 && d <= s.Formatted && !s.Lost.Has(d) && s.list(d).Members.Has(s.Node(d))
}

// AtAddress reports whether a directory runs at the address of its node.
func (s *State) AtAddress(d uint8) bool { return s.Runs(d) && s.At[s.Node(d)] == d }

// Peers returns the other members of a directory's list.
func (s *State) Peers(d uint8) Set { return s.list(d).Members &^ only(s.Node(d)) }

// Dials reports whether directory d connects to directory e.
func (s *State) Dials(d, e uint8) bool {
	return s.Runs(d) && s.AtAddress(e) && s.Peers(d).Has(s.Node(e))
}

// recorded returns the nodes for which a directory has recorded another.
func (s *State) recorded(d uint8) Set {
	return scaffold.Where[Set](uint8(nodesMax),
		func(n uint8) bool { return s.Directories[d].Known[n] != 0 })
}

// Answering returns a directory's node and the members that answer it.
func (s *State) Answering(d uint8) Set {
	return only(s.Node(d)) | s.list(d).Members&scaffold.Where[Set](uint8(nodesMax),
		func(n uint8) bool { return s.AtAddress(s.Directories[d].Known[n]) })
}

// directories returns the formatted directories for which a condition holds.
func (s *State) directories(holds func(d uint8) bool) Set {
	return scaffold.Where[Set](s.Formatted+1, func(d uint8) bool { return d > 0 && holds(d) })
}
