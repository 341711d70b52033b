package vsr

import "math/bits"

// Quorums are the quorum sizes of a group, in replicas.
type Quorums struct {
	// Replication is how many acknowledgements commit an op, including the primary's own.
	Replication int
	// ViewChange is how many votes decide a view's log. It overlaps every replication quorum.
	ViewChange int
	// Nack is how many nacks show that an op cannot have committed (R12).
	Nack int
}

// QuorumsOf returns the quorums of n replicas, 1 to 7, as Apache Iggy has them. Replication is
// min(3, ceil(n/2)), and the other two are n - Replication + 1. Two replicas are an exception: both
// are needed to commit and to change the view, and one nack is enough.
func QuorumsOf(n int) Quorums {
	if n == 2 {
		return Quorums{Replication: 2, ViewChange: 2, Nack: 1}
	}
	replication := min(3, (n+1)/2)
	return Quorums{
		Replication: replication,
		ViewChange:  n - replication + 1,
		Nack:        n - replication + 1,
	}
}

// replicaSet is a set of replicas, one bit each.
type replicaSet uint8

func (s *replicaSet) add(r uint8)     { *s |= 1 << r }
func (s replicaSet) has(r uint8) bool { return s&(1<<r) != 0 }
func (s replicaSet) count() int       { return bits.OnesCount8(uint8(s)) }

func (s replicaSet) members() []int {
	var out []int
	for r := range 8 {
		if s.has(uint8(r)) {
			out = append(out, r)
		}
	}
	return out
}
