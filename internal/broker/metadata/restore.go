package metadata

import (
	"bytes"
	"errors"
	"fmt"
	"math"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/topicconfig"
)

// ErrDamaged means that bytes are not a snapshot that a machine wrote.
var ErrDamaged = errors.New("not a metadata snapshot")

// groupMax bounds the next group id in a snapshot, so that a restored machine cannot run out of
// ids.
const groupMax = 1 << 62

// Restore replaces the state, including the limits, with that of a snapshot. The machine shares no
// memory with snapshot. The next [Machine.TakeChanges] reports the differences.
//
// The input need not be trusted: Restore never panics on it, and allocates memory only in
// proportion to its length. If Restore accepts a snapshot, AppendSnapshot reproduces it byte for
// byte.
//
// Errors: [ErrDamaged] with what is wrong and where; the state is then unchanged.
//
// Source: R17, R21.
func (m *Machine) Restore(snapshot []byte) error {
	restored := New(DefaultLimits())
	r := reader{left: snapshot}
	err := restored.restore(&r)
	if err == nil && !bytes.Equal(restored.AppendSnapshot(nil), snapshot) {
		err = damaged("the snapshot is not in canonical encoding")
	}
	if err != nil {
		return fmt.Errorf("restore metadata at byte %d of %d: %w",
			len(snapshot)-len(r.left), len(snapshot), err)
	}
	restored.observers = m.observers
	*m = *restored
	m.touchAll()
	return nil
}

func damaged(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrDamaged, fmt.Sprintf(format, args...))
}

// restore decodes a snapshot into a new machine. The package comment describes the format. The
// magics "VMD2" to "VMD5" sort in the order of their versions, so they are compared as strings.
func (m *Machine) restore(r *reader) error {
	size := len(r.left)
	if size < snapshotHeaderBytes+snapshotChecksumBytes {
		return damaged("%d bytes, expected at least %d",
			size, snapshotHeaderBytes+snapshotChecksumBytes)
	}
	end := size - snapshotChecksumBytes
	tail := reader{left: r.left[end:]}
	want, got := wire.ChecksumOf(r.left[:end]), wire.Checksum{Lo: tail.u64(), Hi: tail.u64()}
	r.left = r.left[:end]
	if string(r.left[:len(levelsMagic)]) == levelsMagic {
		r.bytes(int64(len(levelsMagic)))
		m.levels = Levels{Enabled: max(r.u8(), 1), Proposed: r.u8(), Holders: r.u8()}
	}
	magic := string(r.left[:len(snapshotMagic)])
	if magic < snapshotMagic || magic > absencesMagic {
		return damaged("it begins with %q, expected %q to %q", magic, snapshotMagic, absencesMagic)
	}
	if got != want {
		return damaged("checksum %v, expected %v", got, want)
	}
	r.left = r.left[len(snapshotMagic):]
	m.iggy = magic != snapshotMagic && r.u8() == 1
	for _, limit := range m.limits.fields() {
		*limit = r.u32()
	}
	if err := m.limits.Validate(); err != nil {
		return damaged("%v", err)
	}
	m.nextGroup = wire.GroupID(r.u64())
	if m.nextGroup <= MetadataGroup || m.nextGroup > groupMax {
		return damaged("next group is %d, expected 1 to %d", m.nextGroup, uint64(groupMax))
	}
	users, streams := uint32(0), uint32(0)
	m.users, users = newNamed[*user](r.u32()), r.u32()
	m.streams, streams = newNamed[*stream](r.u32()), r.u32()
	if err := m.restoreUsers(r, users); err != nil {
		return err
	}
	if err := m.restoreStreams(r, streams); err != nil {
		return err
	}
	return m.restoreRest(r, magic)
}

func (m *Machine) restoreRest(r *reader, magic string) error {
	if magic >= absencesMagic {
		m.restoreAbsences(r)
	}
	if magic >= ownersMagic {
		if err := m.restoreOwners(r); err != nil {
			return err
		}
	}
	if magic != snapshotMagic {
		m.restoreExtension(r)
	}
	if len(r.left) > 0 {
		return damaged("%d bytes follow the last stream", len(r.left))
	}
	return nil
}

// restoreExtension reads the part that version 3 of the format added: the topics' versions, the
// members' handsOver flags, and the partitions that are passing between two members of a consumer
// group (handovers). It drops invalid values, so that [Machine.Restore] fails when it encodes the
// state again and compares it with the input.
func (m *Machine) restoreExtension(r *reader) {
	for _, s := range m.streams.items {
		for _, t := range s.topics.items {
			t.options.Version = min(r.u8(), sharesVersion)
		}
	}
	for _, g := range m.consumerGroups {
		for i := range g.members {
			g.members[i].handsOver = r.u8() == 1
		}
	}
	for _, h := range DecodeHandovers(r.bytes(math.MaxInt64)) {
		m.handovers[h.Cursor] = h
	}
	m.pruneHandovers()
}

func (m *Machine) restoreUsers(r *reader, count uint32) error {
	if err := r.count("users", count, m.limits.Users, userBytesMin); err != nil {
		return err
	}
	for range count {
		u := &user{}
		if err := restoreLabel(r, &m.users, u, "user"); err != nil {
			return err
		}
		if err := m.restoreUser(r, u); err != nil {
			return fmt.Errorf("user %d: %w", u.id, err)
		}
	}
	// The root may do everything, so it has no record of permissions.
	root, found := m.users.byID(RootID)
	if !found || root.status != protocol.UserActive || root.permissions != nil {
		return damaged("no active root without permissions")
	}
	return nil
}

func (m *Machine) restoreUser(r *reader, u *user) error {
	u.status, u.hash = protocol.UserStatus(r.u8()), r.name()
	switch {
	case u.status != protocol.UserActive && u.status != protocol.UserInactive:
		return damaged("status is %d, expected 1 or 2", u.status)
	case !validHash(u.hash) && (u.hash != "" || u.id != RootID):
		return damaged("its password is not hashed")
	}
	if has := r.u8(); has == 1 {
		p, size := &protocol.Permissions{}, r.u32()
		if err := protocol.Decode(r.bytes(int64(size)), p); err != nil {
			return damaged("its permissions: %v", err)
		}
		if size > m.limits.PermissionBytes {
			return damaged("permissions of %d bytes, expected at most %d",
				size, m.limits.PermissionBytes)
		}
		u.permissions = p
	} else if has != 0 {
		return damaged("it has permissions %d times, expected 0 or 1", has)
	}
	count := r.u32()
	if err := r.count("tokens", count, m.limits.Tokens, tokenBytesMin); err != nil {
		return err
	}
	last := ""
	for range count {
		t := &token{user: u, created: r.u64(), expires: r.u64()}
		copy(t.digest[:], r.bytes(int64(len(t.digest))))
		t.name = r.name()
		if _, known := m.tokens[t.digest]; known || t.name <= last || !validName(t.name) {
			return damaged("token %q after %q, expected another digest, rising names",
				t.name, last)
		}
		last = t.name
		u.tokens = append(u.tokens, t)
		m.tokens[t.digest] = t
	}
	return nil
}

func (m *Machine) restoreStreams(r *reader, count uint32) error {
	if err := r.count("streams", count, m.limits.Streams, streamBytesMin); err != nil {
		return err
	}
	for range count {
		s := &stream{iggy: m.iggy}
		if err := restoreLabel(r, &m.streams, s, "stream"); err != nil {
			return err
		}
		s.topics = newNamed[*topic](r.u32())
		topics := r.u32()
		if err := r.count("topics", topics, m.limits.Topics, topicBytesMin); err != nil {
			return fmt.Errorf("stream %d: %w", s.id, err)
		}
		for range topics {
			t := &topic{stream: s}
			err := restoreLabel(r, &s.topics, t, "topic")
			if err == nil {
				err = m.restoreTopic(r, t)
			}
			if err != nil {
				return fmt.Errorf("stream %d, topic %d: %w", s.id, t.id, err)
			}
		}
	}
	return nil
}

func (m *Machine) restoreTopic(r *reader, t *topic) error {
	t.options = restoreTopicOptions(r)
	given := r.u32()
	// An option's key and its value take at least one byte each.
	if err := r.count("options", given, limitMax, optionBytesBesides+2); err != nil {
		return err
	}
	for range given {
		o := protocol.Option{Key: r.name(), Kind: protocol.ValueKind(r.u8())}
		o.Value = []byte(r.name())
		t.given = append(t.given, o)
	}
	// The snapshot's effective options lack KeepUnread, so it is derived from the given options.
	resolved, code := m.resolveAtLevel(t.options, t.given, topicconfig.Creating)
	t.options.KeepUnread = resolved.KeepUnread
	if code != protocol.StatusOK || !t.options.Valid() {
		return damaged("its options are out of range")
	}
	partitions := r.u32()
	t.consumers = newNamed[*consumerGroup](r.u32())
	consumers := r.u32()
	if err := r.count("partitions", partitions, m.room(0), partitionBytes); err != nil {
		return err
	}
	for i := range partitions {
		p := partition{group: wire.GroupID(r.u64()), created: r.u64(), purges: r.u64(), below: r.u64()}
		if _, taken := m.homes[p.group]; taken || p.group <= MetadataGroup || p.group >= m.nextGroup {
			return damaged("partition %d: group %d, expected another from 1 to %d",
				i, p.group, m.nextGroup-1)
		}
		m.homes[p.group] = home{topic: t, partition: i}
		t.partitions = append(t.partitions, p)
	}
	limit := m.limits.ConsumerGroups
	if err := r.count("consumer groups", consumers, limit, consumersBytesMin); err != nil {
		return err
	}
	for range consumers {
		g := &consumerGroup{}
		if err := restoreLabel(r, &t.consumers, g, "consumer group"); err != nil {
			return err
		}
		if err := m.restoreMembers(r, g); err != nil {
			return err
		}
	}
	return nil
}

func restoreTopicOptions(r *reader) topicconfig.TopicOptions {
	return topicconfig.TopicOptions{
		Compression: r.u8(), Expiry: r.u64(), MaxBytes: r.u64(), SegmentBytes: r.u64(),
		Durability: topicconfig.Durability(r.u8()), OffsetDurability: topicconfig.Durability(r.u8()),
		FlushMessages: r.u32(), FlushBytes: r.u64(),
		EnforceFsync: r.u8() == 1, Preallocate: r.u8() == 1,
	}
}

// restoreLabel reads the label of item (its id, creation time and name), and puts item into the
// set. Ids must ascend, and names must be unique. what names the kind of item in errors.
func restoreLabel[T labelled](r *reader, set *named[T], item T, what string) error {
	l := item.labelled()
	l.id, l.created, l.name = r.u32(), r.u64(), r.name()
	least := uint32(0)
	if n := len(set.items); n > 0 {
		least = set.items[n-1].labelled().id + 1
	}
	_, taken := set.byName(l.name)
	switch {
	case l.id < least || l.id >= set.next:
		return damaged("%s %d, expected %d to %d", what, l.id, least, int64(set.next)-1)
	case !validName(l.name):
		return damaged("%s %d: name of %d bytes, expected 1 to %d bytes of UTF-8",
			what, l.id, len(l.name), nameMaxBytes)
	case taken:
		return damaged("%s %d: name %q occurs twice", what, l.id, l.name)
	}
	set.put(item)
	return nil
}

// reader decodes a snapshot. Past the end it returns zeros. [Machine.Restore] detects that at the
// end, when it encodes the state again and compares it with the input.
type reader struct{ left []byte }

func (r *reader) bytes(n int64) []byte {
	n = min(n, int64(len(r.left)))
	b := r.left[:n]
	r.left = r.left[n:]
	return b
}

func (r *reader) number(size int64) uint64 {
	n := uint64(0)
	for i, b := range r.bytes(size) {
		n |= uint64(b) << (8 * i)
	}
	return n
}

func (r *reader) u8() uint8    { return uint8(r.number(1)) }
func (r *reader) u32() uint32  { return uint32(r.number(4)) }
func (r *reader) u64() uint64  { return r.number(8) }
func (r *reader) name() string { return string(r.bytes(int64(r.u8()))) }

// count returns an error if n exceeds limit, or if n items of bytesMin bytes cannot fit into the
// remaining input.
func (r *reader) count(what string, n, limit uint32, bytesMin int64) error {
	if fits := int64(len(r.left)) / bytesMin; int64(n) > min(int64(limit), fits) {
		return damaged("%d %s in %d bytes, expected at most %d of %d bytes or more",
			n, what, len(r.left), min(limit, math.MaxUint32), bytesMin)
	}
	return nil
}
