package virtual

// horizon is how many ticks ahead an event can be put off, a power of two.
const horizon = 1 << 10

// Schedule is a calendar of events by tick. The zero value is empty, at tick 0.
type Schedule[E any] struct {
	// Now is the current tick.
	Now     int
	buckets [horizon][]E
	// spare is memory of ticks that are over: few of the next ones have events at a time.
	spare [][]E
	// due is what the last call of Next returned.
	due []E
}

// After puts an event into the calendar, delay ticks from now: at least one, at most the horizon.
func (s *Schedule[E]) After(delay int, e E) {
	at := s.Now + max(1, min(delay, horizon-1))
	bucket := &s.buckets[at%horizon]
	if last := len(s.spare) - 1; *bucket == nil && last >= 0 {
		*bucket, s.spare = s.spare[last], s.spare[:last]
	}
	*bucket = append(*bucket, e)
}

// Next lets one tick pass and returns what is due. The slice is valid until the next call.
func (s *Schedule[E]) Next() []E {
	s.reuse(&s.due)
	s.Now++
	bucket := &s.buckets[s.Now%horizon]
	s.due, *bucket = *bucket, nil
	return s.due
}

// Reset empties the calendar and returns to tick 0. It keeps the memory.
func (s *Schedule[E]) Reset() {
	s.Now = 0
	s.reuse(&s.due)
	for i := range s.buckets {
		s.reuse(&s.buckets[i])
	}
}

// reuse takes the memory of events that are over.
func (s *Schedule[E]) reuse(bucket *[]E) {
	if cap(*bucket) > 0 {
		clear(*bucket)
		s.spare, *bucket = append(s.spare, (*bucket)[:0]), nil
	}
}
