package topicconfig

import (
	"encoding/binary"
	"math"
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Durability says when a partition acknowledges a write.
type Durability uint8

const (
	// Replicated acknowledges a write when a replication quorum has passed it to the operating system.
	Replicated Durability = iota + 1
	// Persisted acknowledges a write when a replication quorum has synced it to disk (fsync).
	Persisted
)

var durabilityNames = [...]string{Replicated: "replicated", Persisted: "persisted"}

// String returns the value of the option.
func (d Durability) String() string { return lists.Name(durabilityNames[:], d, "durability") }

// Unlimited is the value of an expiry or a size without a bound. In a request 0 means the default,
// which is Unlimited.
const Unlimited = math.MaxUint64

// Bounds of the size of a segment, in bytes.
const (
	SegmentBytesMin = 1 << 20
	SegmentBytesMax = 1 << 30
)

// The default limits of the partitions of one topic, and of a cluster.
const (
	TopicPartitionsMax = 1000
	PartitionsMax      = 1_000_000
)

// The compression algorithms that a topic can declare for its producers. The log never decompresses
// messages.
const (
	compressionNone = 1
	compressionGzip = 2
)

// TopicOptions holds the effective options of a topic's partitions: the values that clients chose
// and, for the rest, the defaults at the topic's creation. Values can be compared with ==.
type TopicOptions struct {
	// Compression is 1 for none, 2 for gzip. Only clients use it.
	Compression uint8
	// Expiry is the age in microseconds from which messages may be dropped, or [Unlimited].
	Expiry uint64
	// MaxBytes is the size of the topic from which its oldest segments may be dropped, or
	// [Unlimited].
	MaxBytes uint64
	// SegmentBytes is the size at which a segment is full.
	SegmentBytes uint64
	// Durability applies to messages, and OffsetDurability to consumer offsets.
	Durability, OffsetDurability Durability
	// FlushMessages, FlushBytes, EnforceFsync and Preallocate are Apache Iggy's options for writing
	// segment files. They are stored and reported, but partitions ignore them. EnforceFsync has one
	// effect: a topic that is created with it gets the durability Persisted.
	FlushMessages             uint32
	FlushBytes                uint64
	EnforceFsync, Preallocate bool
	// KeepUnread is [protocol.OptionKeepUnread]. A snapshot of the metadata stores it only in the list
	// of options that clients have set.
	KeepUnread bool
	// Version selects the rules that were in force when the topic was created. It is 0 for a topic
	// that release 0.1.0 created, 1 for a later one, and 2 from feature level 7 on. Version 0 maps
	// keys to partitions by XXH3, and ignores OffsetDurability. Later versions map keys by xxHash32.
	// In version 2, a segment is deleted for MaxBytes only if the remaining segments still fill the
	// partition's share of that limit.
	Version uint8
}

// DefaultTopicOptions returns the defaults that apply when the op that creates a topic omits an
// option. They must never change, because a release with other defaults would execute the same op
// differently from its peers. So Durability is Replicated here, although a client that omits it
// gets Persisted: the node that receives the request adds that option to the op.
func DefaultTopicOptions() TopicOptions {
	return TopicOptions{
		Compression: compressionNone, Expiry: Unlimited, MaxBytes: Unlimited,
		SegmentBytes: SegmentBytesMax, Durability: Replicated, OffsetDurability: Replicated,
		FlushMessages: 1024, FlushBytes: 1 << 20,
	}
}

// Purpose says whether options are for creating a topic or for changing it. Some options can be set
// only at creation.
type Purpose uint8

// The purposes.
const (
	Creating Purpose = iota + 1
	Changing
)

// Set applies one option. It reports whether the key may be set for that purpose, and the value
// is allowed.
func (t *TopicOptions) Set(o protocol.Option, purpose Purpose) bool {
	switch o.Key {
	case protocol.OptionCompression:
		return setCompression(&t.Compression, o)
	case protocol.OptionExpiry:
		return setNumber(&t.Expiry, o, protocol.ValueUint64, 0, Unlimited, Unlimited)
	case protocol.OptionMaxTopicSize:
		return setNumber(&t.MaxBytes, o, protocol.ValueUint64, 0, Unlimited, Unlimited)
	case protocol.OptionKeepUnread:
		return setBool(&t.KeepUnread, o)
	}
	if purpose == Changing {
		return false
	}
	defaults := DefaultTopicOptions()
	switch o.Key {
	case protocol.OptionSegmentSize:
		return setNumber(&t.SegmentBytes, o, protocol.ValueUint64,
			SegmentBytesMin, SegmentBytesMax, defaults.SegmentBytes) && t.SegmentBytes%512 == 0
	case protocol.OptionEnforceFsync:
		return setBool(&t.EnforceFsync, o)
	case protocol.OptionMessagesToSave:
		n := uint64(0)
		ok := setNumber(&n, o, protocol.ValueUint32, 1, math.MaxUint32, 0) && n > 0
		t.FlushMessages = uint32(n)
		return ok
	case protocol.OptionBytesToSave:
		return setNumber(&t.FlushBytes, o, protocol.ValueUint64, 1, SegmentBytesMax, defaults.FlushBytes)
	case protocol.OptionPreallocate:
		return setBool(&t.Preallocate, o)
	case protocol.OptionDurability:
		return setDurability(&t.Durability, o)
	case protocol.OptionOffsetDurability:
		return setDurability(&t.OffsetDurability, o)
	}
	return false
}

// AsksForDefault reports whether the value of an option is the number 0, which selects the default.
// It passes setNumber a range that admits no other number.
func AsksForDefault(o protocol.Option) bool {
	var n uint64
	return setNumber(&n, o, protocol.ValueUint64, 0, 0, 0)
}

// setNumber stores the option's value in n, and reports whether it is valid. The value is a number
// of the given kind, or a decimal text. The value 0 selects byDefault. Any other value must be
// between least and most.
func setNumber(
	n *uint64, o protocol.Option, kind protocol.ValueKind, least, most, byDefault uint64,
) bool {
	switch {
	case o.Kind == protocol.ValueUint64 && kind == protocol.ValueUint64 && len(o.Value) == 8:
		*n = binary.LittleEndian.Uint64(o.Value)
	case o.Kind == protocol.ValueUint32 && kind == protocol.ValueUint32 && len(o.Value) == 4:
		*n = uint64(binary.LittleEndian.Uint32(o.Value))
	case o.Kind == protocol.ValueText:
		parsed, err := strconv.ParseUint(string(o.Value), 10, 64)
		if err != nil {
			return false
		}
		*n = parsed
	default:
		return false
	}
	if *n == 0 {
		*n = byDefault
		return true
	}
	return *n >= least && *n <= most
}

func setBool(b *bool, o protocol.Option) bool {
	switch {
	case o.Kind == protocol.ValueBool && len(o.Value) == 1 && o.Value[0] <= 1:
		*b = o.Value[0] == 1
	case o.Kind == protocol.ValueText && (string(o.Value) == "true" || string(o.Value) == "false"):
		*b = string(o.Value) == "true"
	default:
		return false
	}
	return true
}

func setCompression(c *uint8, o protocol.Option) bool {
	switch {
	case o.Kind == protocol.ValueText && string(o.Value) == "none":
		*c = compressionNone
	case o.Kind == protocol.ValueText && string(o.Value) == "gzip":
		*c = compressionGzip
	case o.Kind == protocol.ValueUint8 && len(o.Value) == 1:
		*c = o.Value[0]
	default:
		return false
	}
	return *c == compressionNone || *c == compressionGzip
}

func setDurability(d *Durability, o protocol.Option) bool {
	at := slices.Index(durabilityNames[:], string(o.Value))
	if o.Kind != protocol.ValueText || at < 1 {
		return false
	}
	*d = Durability(at)
	return true
}

// Changeable is how many options, at the start of [TopicOptions.List], an update can set.
const Changeable = 3

// List returns all options except KeepUnread, each with the canonical type for its value. If iggy
// is set, the compression is a text, as in Apache Iggy, and not a number.
func (t *TopicOptions) List(iggy bool) []protocol.Option {
	o := *t
	number := protocol.NumberOption
	flag := func(key string, b bool) protocol.Option {
		value := []byte{0}
		if b {
			value[0] = 1
		}
		return protocol.Option{Key: key, Kind: protocol.ValueBool, Value: value}
	}
	text := func(key string, d Durability) protocol.Option {
		return protocol.TextOption(key, d.String())
	}
	all := []protocol.Option{
		{Key: protocol.OptionCompression, Kind: protocol.ValueUint8, Value: []byte{o.Compression}},
		number(protocol.OptionExpiry, o.Expiry),
		number(protocol.OptionMaxTopicSize, o.MaxBytes),
		number(protocol.OptionSegmentSize, o.SegmentBytes),
		flag(protocol.OptionEnforceFsync, o.EnforceFsync),
		{
			Key: protocol.OptionMessagesToSave, Kind: protocol.ValueUint32,
			Value: binary.LittleEndian.AppendUint32(nil, o.FlushMessages),
		},
		number(protocol.OptionBytesToSave, o.FlushBytes),
		flag(protocol.OptionPreallocate, o.Preallocate),
		text(protocol.OptionDurability, o.Durability),
		text(protocol.OptionOffsetDurability, o.OffsetDurability),
	}
	if iggy {
		names := [...]string{compressionNone: "none", compressionGzip: "gzip"}
		all[0] = protocol.TextOption(protocol.OptionCompression, names[o.Compression])
	}
	return all
}

// Valid reports whether each value is in the range that [TopicOptions.Set] allows, and MaxBytes has
// room for at least one segment.
func (t *TopicOptions) Valid() bool {
	known := func(d Durability) bool { return d == Replicated || d == Persisted }
	return (t.Compression == compressionNone || t.Compression == compressionGzip) &&
		t.Expiry > 0 && t.MaxBytes >= t.SegmentBytes &&
		t.SegmentBytes >= SegmentBytesMin && t.SegmentBytes <= SegmentBytesMax &&
		t.SegmentBytes%512 == 0 && known(t.Durability) && known(t.OffsetDurability) &&
		t.FlushMessages > 0 && t.FlushBytes > 0 && t.FlushBytes <= SegmentBytesMax
}
