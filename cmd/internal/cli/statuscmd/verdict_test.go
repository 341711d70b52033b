package statuscmd

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/members"
)

// kinds gives each letter of a test's cluster a member.
var kinds = map[rune]member{
	'R': {isReady: true, serves: true},
	'I': {},
	'T': {seesTooFewDisks: true},
	'W': {seesLostWrites: true},
	'O': {seesLostOp: true},
	'M': {isMisplaced: true},
	'F': {hasFault: true, serves: true},
	'X': {cannotRejoin: true},
	'C': {condition: oldCopy},
	'G': {condition: oldCopy, hasGoneOn: true},
	'P': {condition: oldCopy, cannotRejoin: true},
	'B': {condition: replaced},
	'N': {condition: replaced, cannotRejoin: true},
	'f': {condition: replaced, isFetching: true},
	'H': {condition: halted},
	'S': {condition: silent},
	'U': {condition: silent, isReached: true},
	'j': {role: members.RoleJoining},
	's': {role: members.RoleJoining, condition: silent},
	'l': {role: members.RoleLeaving},
	'e': {role: members.RoleLearner, condition: replaced},
}

func clusterOf(letters string) (c cluster) {
	for node, letter := range letters {
		m := kinds[letter]
		m.node = node
		if m.role == "" {
			m.role = members.RoleVoter
		}
		c = append(c, m)
	}
	return c
}

func short(s step) string {
	return strings.ReplaceAll(fmt.Sprint(s.Action, s.Nodes, s.Others), " []", "")
}

func TestTheVerdictNamesOneStepForOneToSevenVoters(t *testing.T) {
	t.Parallel()
	for letters, want := range map[string]string{
		"R": "nothing[]", "I": "wait[0]", "C": "rebuild[0]", "S": "start[0], else restore[]",
		"F": "resolve[0]",

		"RR": "nothing[]", "IC": "wait[0 1]", "CC": "rebuild[0 1]", "IB": "wait[0 1]",
		"TB": "rebuild[0]", "IS": "start[1], else rebuild[0]", "IH": "choose[1] [0]",
		"BB": "restore[]", "IN": "rebuild[0]", "IG": "wait[0 1]",

		"RRR": "nothing[]", "RRC": "wait[2]", "RRB": "wait[2]", "RRH": "replace[2]",
		"RRS": "start[2], else replace[2]", "RRU": "ask[2]", "RRM": "move[2]", "RRX": "replace[2]",
		"RRP": "replace[2]", "RRN": "replace[2]", "RRF": "resolve[2]",
		"ICC": "rebuild[0 1 2]", "CCC": "rebuild[0 1 2]", "GGI": "choose[0 1] [2]",
		"GGG": "rebuild[0 1 2]", "TBB": "rebuild[0]", "IBB": "wait[0 1 2]", "INN": "rebuild[0]",
		"ICB": "rebuild[0 1]", "ICf": "wait[0 1 2]", "IHH": "choose[1 2] [0]",
		"ISS": "start[1 2], else rebuild[0]", "ICS": "start[2], else rebuild[0 1]",
		"IBS": "start[2], else rebuild[0]", "BBS": "start[2], else restore[]",
		"IfS": "start[2], else wait[0 1]", "IUS": "start[2], else ask[1]",
		"GGS": "start[2], else rebuild[0 1]", "WII": "rebuild[0 1 2]", "OII": "give_up[0 1 2]",
		"OIS": "start[2], else give_up[0 1]", "RRRe": "wait[3]", "ICCe": "rebuild[0 1 2]",

		"RRRC": "wait[3]", "IICC": "rebuild[0 1 2 3]", "RRRS": "start[3], else replace[3]",
		"RRSS": "start[2 3], else rebuild[0 1]", "IIls": "start[3], else replace[3]",
		"Ils": "start[2], else rebuild[0 1]", "IIlj": "wait[0 1 2 3]",

		"RRRCC": "wait[3 4]", "IICCC": "rebuild[0 1 2 3 4]", "RRRHH": "replace[3]",
		"RRRCS": "start[4], else replace[4]", "IICCS": "start[4], else rebuild[0 1 2 3]",

		"RRRRCB": "wait[4 5]", "IIICCB": "rebuild[0 1 2 3 4]", "RRRRSS": "start[4 5], else replace[4]",

		"RRRRRRR": "nothing[]", "RRRRRCC": "wait[5 6]", "IIIICCC": "rebuild[0 1 2 3 4 5 6]",
		"TIIIBBB": "rebuild[0 1 2 3]", "IIIIGGG": "choose[4 5 6] [0 1 2 3]",
		"RRRRSSS": "start[4 5 6], else rebuild[0 1 2 3]",
	} {
		v := decide(clusterOf(letters))
		got := short(v.Next)
		if v.IfGone != nil {
			got += ", else " + short(*v.IfGone)
		}
		assert.Equal(t, want, got, letters)
	}
}

// The table in docs/broker/recover.md says how many copies catch up.
func TestNoVerdictGivesUpDataThatTheClusterCanKeep(t *testing.T) {
	t.Parallel()
	heal := []int{1: 0, 2: 1, 3: 1, 4: 1, 5: 2, 6: 2, 7: 2}
	var visit func(letters string)
	visit = func(letters string) {
		if len(letters) < members.NodesMax {
			for _, letter := range "ICBHS" {
				visit(letters + string(letter))
			}
		}
		if letters == "" {
			return
		}
		count := func(letter string) int { return strings.Count(letters, letter) }
		v := decide(clusterOf(letters))
		require.Equal(t, tally{count("I"), count("C"), count("B"), count("H"), count("S")}, v.Voters)
		require.Equal(t, count("S") > 0, v.Next.Action == doStart, letters)
		if count("I")+count("C") == len(letters) {
			require.Equal(t, count("C") > heal[len(letters)], v.Next.Action == doRebuild, letters)
		}
		if v.Next.Action == doReplace || v.IfGone != nil && v.IfGone.Action == doReplace {
			require.LessOrEqual(t, len(letters)-count("I"), heal[len(letters)], letters)
			require.Greater(t, len(letters), 2, letters)
		}
	}
	visit("")
}
