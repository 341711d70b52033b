package core

import (
	"cmp"
	"slices"
)

// key is a compact encoding of a state. The model checker treats two states as the same if their
// keys are equal. Each method appends one part of the state, and returns the longer key.
type key []byte

// AppendKey appends the state's key to dst, for a model checker. Views and ops must be below 16,
// because the key packs them into four bits.
func (s *State) AppendKey(dst []byte) []byte {
	k := append(key(dst), flags(s.StaleRead), byte(len(s.Views)))
	k = k.logs(s.Committed).sets(s.Checkpoints)
	for replica := range s.Replicas {
		k = k.replica(&s.Replicas[replica])
	}
	for _, view := range s.Views {
		k = k.messages(view)
	}
	if s.Seals { // Optional, so that searches saved by earlier releases keep their keys.
		k = k.seals(s)
	}
	return k
}

// seals appends the variables with which replicas confirm a view before they vote (seal.go).
func (k key) seals(s *State) key {
	for replica := range s.Replicas {
		r := &s.Replicas[replica]
		k = append(k, byte(r.Boot), byte(r.Stayed)).boots(r.Asked)
	}
	for _, view := range s.Views {
		k = append(k, flags(view.Sealed)).boots(view.Boots)
	}
	return k
}

// boots appends a set of boots, sorted so that the key does not depend on their order.
func (k key) boots(boots []Boot) key {
	k = append(k, byte(len(boots)))
	for _, b := range boots {
		k = append(k, byte(b.Number<<3|b.From))
	}
	slices.Sort(k[len(k)-len(boots):])
	return k
}

func flags(all ...bool) (packed byte) {
	for i, set := range all {
		if set {
			packed |= 1 << i
		}
	}
	return packed
}

func (k key) logs(logs ...*Entry) key {
	for _, e := range logs {
		for k = append(k, byte(e.Len())); e != nil; e = e.Parent {
			k = append(k, byte(e.View<<4|e.Change))
		}
	}
	return k
}

func (k key) sets(sets ...Set) key {
	for _, set := range sets {
		k = append(k, byte(len(set))).logs(set...)
	}
	return k
}

func (k key) replica(r *Replica) key {
	if r.Status == "" {
		return append(k, 0, byte(r.Faults))
	}
	p := &r.Pending
	k = append(k, r.Status...)
	k = append(k, 0, byte(r.View), byte(r.Promised), byte(r.LogView), byte(r.Base),
		byte(r.Checkpoint), byte(r.CommitMin), byte(r.CommitMax), byte(r.Abstained), byte(r.Faults),
		byte(p.Kind), byte(p.View), byte(p.LogView), byte(p.Commit),
		flags(r.Untrusted, r.Wiped, r.Voted, r.Struck, r.Merged != nil, r.Intact != nil,
			len(r.Exposed) > 0))
	k = k.logs(r.Log, r.Tip, r.Executing, r.Fetching, r.Installing, p.Log)
	k = k.sets(r.Written, r.Filling, r.Stored, r.Faulty, r.Doubtful, r.Refused, r.Detached)
	if len(r.Exposed) > 0 {
		k = k.sets(r.Exposed)
	}
	if h := r.Intact; h != nil {
		k = append(k, byte(h.LogView), byte(h.Base)).logs(h.Log).sets(h.Had)
	}
	if m := r.Merged; m != nil {
		k = append(k, byte(m.Base), byte(m.Commit), byte(len(m.Open))).logs(m.Log)
		for _, open := range m.Open {
			k = append(k, byte(open))
		}
	}
	k = append(k, byte(len(r.Answers)), byte(len(r.Confirmations)))
	answers := len(k)
	for _, a := range r.Answers {
		k = append(k, byte(a.View<<4)|byte(a.Op))
	}
	confirmations := len(k)
	for _, c := range r.Confirmations {
		k = append(k, byte(c.View<<4)|byte(c.From))
	}
	slices.Sort(k[answers:confirmations])
	slices.Sort(k[confirmations:])
	return k
}

func (k key) messages(m *Messages) key {
	k = append(k, byte(m.View), byte(m.Left), byte(m.Starts), byte(m.Commit), byte(len(m.Logs)),
		byte(len(m.Votes)), byte(len(m.Reads)))
	k = k.logs(m.Tip).logs(m.Logs...)
	for _, acked := range m.Acks {
		k = append(k, byte(acked))
	}
	for _, read := range m.Reads {
		k = append(k, byte(read.Index), byte(read.Confirmed), byte(read.Committed))
	}
	votes := slices.Clone(m.Votes)
	slices.SortFunc(votes, func(a, b *Vote) int {
		blankA, blankB := flags(a.IsBlank()), flags(b.IsBlank())
		return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(blankA, blankB))
	})
	for _, v := range votes {
		k = append(k, byte(v.From), byte(v.LogView), byte(v.Base), byte(v.Commit),
			flags(v.Untrusted))
		k = k.logs(v.Log).sets(v.Stored, v.Faulty, v.Nacked, v.Detached)
	}
	return k
}
