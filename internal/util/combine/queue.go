package combine

import "slices"

// Queue divides calls into groups, in their order of arrival. G is what the user keeps for each
// group. A Queue is not safe for concurrent use.
type Queue[G any] struct {
	// CallsMax bounds the calls of a group.
	CallsMax int
	// BytesMax bounds the size of a group. A larger call gets a group of its own.
	BytesMax int

	// groups are the waiting groups, oldest first.
	groups []*G
	// open is set while the newest group can take further calls.
	open bool
	// calls counts the calls that the newest group has taken.
	calls int
	// bytes is the size of those calls.
	bytes int
}

// Add returns the group that a call of some size joins. A new group is the zero value of G.
func (q *Queue[G]) Add(bytes int) *G {
	if !q.open || bytes > q.BytesMax-q.bytes {
		q.groups = append(q.groups, new(G))
		q.calls, q.bytes = 0, 0
	}
	q.calls++
	q.bytes += bytes
	q.open = q.calls < q.CallsMax && q.bytes < q.BytesMax
	return q.groups[len(q.groups)-1]
}

// Oldest returns the group that has waited longest, or nil if the queue is empty.
func (q *Queue[G]) Oldest() *G {
	if len(q.groups) == 0 {
		return nil
	}
	return q.groups[0]
}

// Full returns how many groups can take no further call. They are the oldest ones.
func (q *Queue[G]) Full() int {
	if q.open {
		return len(q.groups) - 1
	}
	return len(q.groups)
}

// Remove takes a waiting group out of the queue.
func (q *Queue[G]) Remove(group *G) {
	i := slices.Index(q.groups, group)
	if i == len(q.groups)-1 {
		q.open = false
	}
	q.groups = slices.Delete(q.groups, i, i+1)
}
