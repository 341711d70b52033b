package metadata

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/broker/topicconfig"
)

func TestAnExpiryWithoutAUnitStaysOutOfTheLog(t *testing.T) {
	t.Parallel()
	text := func(value string) []protocol.Option {
		return []protocol.Option{protocol.TextOption(protocol.OptionExpiry, value)}
	}
	for _, iggy := range []bool{false, true} {
		for _, purpose := range []topicconfig.Purpose{topicconfig.Creating, topicconfig.Changing} {
			refusal := func(options []protocol.Option) protocol.Status {
				_, status := Admission{iggy: iggy}.admitOptions(options, purpose, 1)
				return status
			}
			for _, value := range []string{"1", "604800", "0604800", "86399999999"} {
				assert.Equal(t, protocol.StatusInvalidOption, refusal(text(value)), value)
				assert.ErrorContains(t, topicconfig.CheckOptions(text(value), nil), "has no unit")
			}
			for _, value := range []string{"0", "604800s", "86400000000", "unlimited"} {
				assert.Zero(t, refusal(text(value)), value)
			}
			assert.Zero(t, refusal([]protocol.Option{protocol.NumberOption(protocol.OptionExpiry, 5)}))
		}
	}
}

func TestEnforceFsyncMakesANewTopicPersisted(t *testing.T) {
	t.Parallel()
	for value, want := range map[string]topicconfig.Durability{
		"true": topicconfig.Persisted, "TRUE": topicconfig.Persisted, "false": topicconfig.Replicated,
	} {
		var set topicconfig.TopicOptions
		for _, o := range withDurability([]protocol.Option{
			protocol.TextOption(protocol.OptionEnforceFsync, value),
			protocol.TextOption(protocol.OptionDurability, "replicated"),
		}) {
			require.True(t, set.Set(topicconfig.Respell(o), topicconfig.Creating))
		}
		assert.Equal(t, want, set.Durability, value)
	}
}
