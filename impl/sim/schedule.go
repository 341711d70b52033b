package sim

// eventKind says what comes due.
type eventKind uint8

const (
	eventPacket  eventKind = iota + 1 // a packet arrives
	eventLink                         // the oldest packet of a link arrives
	eventReply                        // a reply arrives at a client
	eventWrite                        // some write of the replica finishes
	eventRead                         // some read of the replica finishes
	eventExecute                      // the replica's oldest execution finishes
	eventCrash                        // the replica crashes
	eventRestart                      // the replica boots
)

// event is something that comes due at a tick.
type event struct {
	kind    eventKind
	replica int
	// boot is the replica's boot that the event belongs to: a crash takes it along.
	boot   int
	packet Packet
}

// horizon is how many ticks ahead an event can be put off, a power of two.
const horizon = 1 << 10

// schedule is a calendar of events by tick.
type schedule struct {
	now     int
	buckets [horizon][]event
	// spare is memory of ticks that are over: few of the next ones have events at a time.
	spare [][]event
}

// after puts an event into the calendar, delay ticks from now: at least one, at most the
// horizon.
func (s *schedule) after(delay int, e event) {
	at := s.now + max(1, min(delay, horizon-1))
	bucket := &s.buckets[at%horizon]
	if last := len(s.spare) - 1; *bucket == nil && last >= 0 {
		*bucket, s.spare = s.spare[last], s.spare[:last]
	}
	*bucket = append(*bucket, e)
}

// next lets one tick pass and returns what is due. The slice is valid until the next call.
func (s *schedule) next() []event {
	if over := &s.buckets[s.now%horizon]; *over != nil {
		s.spare, *over = append(s.spare, (*over)[:0]), nil
	}
	s.now++
	return s.buckets[s.now%horizon]
}
