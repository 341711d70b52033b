package partition

import (
	"cmp"
	"slices"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// stored is the offset that a consumer has stored: that of the last message that it has read.
type stored struct {
	consumer protocol.Consumer
	offset   uint64
}

// offsets are the stored offsets, sorted by consumer.
type offsets []stored

func compareConsumers(a, b protocol.Consumer) int {
	return cmp.Or(
		cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.ID.Kind, b.ID.Kind),
		cmp.Compare(a.ID.ID, b.ID.ID), cmp.Compare(a.ID.Name, b.ID.Name),
	)
}

func (o offsets) find(c protocol.Consumer) (int, bool) {
	return slices.BinarySearchFunc(o, c, func(s stored, c protocol.Consumer) int {
		return compareConsumers(s.consumer, c)
	})
}

func (o offsets) get(c protocol.Consumer) (offset uint64, found bool) {
	i, found := o.find(c)
	if !found {
		return 0, false
	}
	return o[i].offset, true
}

// storeOffset sets a consumer's offset. For OperationAdvanceOffset it never lowers the offset. The
// request is checked against the partition's state when the op executes.
func (m *Machine) storeOffset(p *wire.Prepare) protocol.Status {
	var body protocol.StoreOffset
	if protocol.Decode(p.Body, &body) != nil {
		return protocol.StatusInvalidFormat
	}
	return m.setOffset(p, &body)
}

// commitOffset sets an offset under two conditions. The op must have been prepared in the view in
// which the consumer polled, because a later view may have other messages at those offsets (R35).
// And the stored offset, if there is one, must still be below the request's field Below. Otherwise
// another consumer of the same name has already committed these messages.
func (m *Machine) commitOffset(p *wire.Prepare) protocol.Status {
	var body protocol.CommitOffset
	if protocol.Decode(p.Body, &body) != nil {
		return protocol.StatusInvalidFormat
	}
	if wire.View(body.History) != p.Header.View {
		return protocol.StatusHistoryEnded
	}
	if present, found := m.offsets.get(body.Consumer); found && present >= body.Below {
		return protocol.StatusOffsetMoved
	}
	return m.setOffset(p, &protocol.StoreOffset{GetOffset: body.GetOffset, Offset: body.Offset})
}

func (m *Machine) setOffset(p *wire.Prepare, body *protocol.StoreOffset) protocol.Status {
	if body.Offset >= m.next {
		return protocol.StatusInvalidOffset
	}
	i, found := m.offsets.find(body.Consumer)
	switch {
	case !found && len(m.offsets) >= ConsumersMax:
		return protocol.StatusFeatureUnavailable
	case !found:
		m.offsets = slices.Insert(m.offsets, i, stored{body.Consumer, body.Offset})
	case p.Header.Operation == OperationAdvanceOffset && m.config.Defect != DefectAdvanceLowers:
		m.offsets[i].offset = max(m.offsets[i].offset, body.Offset)
	default:
		m.offsets[i].offset = body.Offset
	}
	return protocol.StatusOK
}

func (m *Machine) deleteOffset(p *wire.Prepare) protocol.Status {
	var body protocol.DeleteOffset
	if protocol.Decode(p.Body, &body) != nil {
		return protocol.StatusInvalidFormat
	}
	i, found := m.offsets.find(body.Consumer)
	if !found {
		return protocol.StatusOffsetNotFound
	}
	m.offsets = slices.Delete(m.offsets, i, i+1)
	return protocol.StatusOK
}

// FirstUnread returns the first offset that some consumer with a stored offset has not read. If no
// offset is stored, it returns the offset of the next message.
func (m *Machine) FirstUnread() uint64 {
	least := m.next
	for _, s := range m.offsets {
		least = min(least, s.offset+1)
	}
	return least
}

// SlowestReader returns the consumer with the lowest stored offset, and the size of the segments
// that it has not finished. The size is 0 if no offset is stored.
func (m *Machine) SlowestReader() (_ protocol.Consumer, unreadBytes int64) {
	if len(m.offsets) == 0 {
		return protocol.Consumer{}, 0
	}
	slowest := slices.MinFunc(m.offsets, func(a, b stored) int {
		return cmp.Compare(a.offset, b.offset)
	})
	for _, e := range m.extents {
		if e.next > slowest.offset+1 {
			unreadBytes += e.bytes
		}
	}
	return slowest.consumer, unreadBytes
}

// HasOffset reports whether a consumer has a stored offset.
func (m *Machine) HasOffset(of protocol.Consumer) bool {
	_, found := m.offsets.find(of)
	return found
}

// FindGroup searches the consumer groups that have a stored offset. It returns the first one whose
// id satisfies wanted.
func (m *Machine) FindGroup(wanted func(id uint32) bool) (_ protocol.Consumer, found bool) {
	first, _ := m.offsets.find(protocol.Consumer{Kind: protocol.Group})
	for _, s := range m.offsets[first:] {
		if s.consumer.ID.Kind == protocol.ByID && wanted(s.consumer.ID.ID) {
			return s.consumer, true
		}
	}
	return protocol.Consumer{}, false
}

// Lags returns, for each consumer with a stored offset, how many retained messages follow it.
func (m *Machine) Lags() map[protocol.Consumer]uint64 {
	lags := make(map[protocol.Consumer]uint64, len(m.offsets))
	for _, s := range m.offsets {
		lags[s.consumer] = m.next - max(s.offset+1, m.start)
	}
	return lags
}
