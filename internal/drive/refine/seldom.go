package refine

import "github.com/viewstamp/viewstamp/impl/vsr"

// seldomWalked holds the branches that walks may miss, since each takes several unlikely steps in
// a row, with a search that takes it.
var seldomWalked = map[string]string{
	refusals(vsr.RefuseUnsolicited)[0]:    "core-111",
	admissions(vsr.RefuseNewerView)[0]:    "core-111",
	admissions(vsr.RefuseIsPrimary)[0]:    "core-111",
	admissions(vsr.RefuseTransferring)[0]: "core-transfer-101",
}

// untakenByWalks lists the branches that walks did not take. That walks seldom come to one is a
// reason only where a search names it as taken.
func untakenByWalks(b Bounds, covered map[string]bool) []Untaken {
	out := untaken(b, covered)
	for i := range out {
		if search := seldomWalked[out[i].Branch]; search != "" && out[i].Why == "" {
			out[i].Why = "a random walk rarely reaches it; the search " + search + " does"
		}
	}
	return out
}
