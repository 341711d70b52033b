package metadata_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/broker/topicconfig"
)

func TestTheSizeRuleAndTheSegmentsOfATopic(t *testing.T) {
	t.Parallel()
	const mib, gib, byDefault = 1 << 20, 1 << 30, 1
	for name, c := range map[string]struct {
		// created and now are the feature levels.
		created, now  uint8
		iggy          bool
		limit, given  uint64
		partitions    uint32
		segment       uint64
		fillsTheShare bool
	}{
		"new":                      {7, 7, false, 16 * gib, 0, 32, 64 * mib, true},
		"new and tiny":             {7, 7, false, 2 * mib, 0, 32, mib, true},
		"new and huge":             {7, 7, false, 1000 * gib, 0, 1, gib, true},
		"new without a limit":      {7, 7, false, topicconfig.Unlimited, 0, 1000, gib, false},
		"new with a given size":    {7, 7, false, 16 * gib, 256 * mib, 32, 256 * mib, true},
		"new with the default":     {7, 7, false, 64 * mib, byDefault, 1, 8 * mib, true},
		"new in the Iggy profile":  {7, 7, true, 16 * gib, 0, 32, gib, true},
		"old, holding a segment":   {6, 7, false, 16 * gib, 0, 16, gib, false},
		"old, holding none":        {6, 7, false, 16 * gib, 0, 17, gib, true},
		"old and below that level": {6, 6, false, 16 * gib, 0, 17, gib, false},
	} {
		g := balancedGroup{machine: metadata.New(metadata.DefaultLimits())}
		if c.iggy {
			g.execute(0, metadata.OperationAdoptIggy, nil)
		}
		g.execute(0, metadata.OperationLevel, []byte{c.created, 0, 1})
		g.execute(1, opCreateStream, body("s"))
		options := []protocol.Option{protocol.NumberOption(protocol.OptionMaxTopicSize, c.limit)}
		if c.given > 0 {
			options = append(options, protocol.NumberOption(protocol.OptionSegmentSize, c.given&^byDefault))
		}
		g.execute(1, g.machine.Levels().Gated(metadata.OperationCreateTopic2),
			protocol.MustAppend(nil, &protocol.CreateTopic{
				Stream: protocol.Named("s"), Name: "t", Partitions: c.partitions, Options: options,
			}))
		g.execute(0, metadata.OperationLevel, []byte{c.now, 0, 1})
		require.NoError(t, g.machine.Restore(g.machine.AppendSnapshot(nil)), name)
		partition, found := g.machine.Group(wire.GroupID(1))
		require.True(t, found, name)
		_, fills := partition.SizeLimit(g.machine.Levels())
		assert.Equal(t, c.segment, partition.Options.SegmentBytes, name)
		assert.Equal(t, c.fillsTheShare, fills, name)
	}
}
